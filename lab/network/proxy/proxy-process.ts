import { spawn, type ChildProcess, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { LabError } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { connectToxiproxy, type ApiAddress } from '../toxiproxy-client.ts';
import { ProxyClient } from './proxy-client.ts';
import { serveSockets } from './sockets.ts';
import { tokenVariable } from '../api-token.ts';

/**
 * How long the proxy may take to start. It is generous, because starting a process can be slow on a busy
 * machine.
 */
const startTimeoutMs = 120_000;

/**
 * How long the proxy may take to exit. It first writes the captured messages, which takes seconds after a
 * long run.
 */
const endTimeoutMs = 120_000;

/** One cluster's collection of proxies. Disposing of it closes them, and writes the captured messages. */
export interface ClusterProxy extends ProxyClient, AsyncDisposable {
  readonly pid: number;
  /** Resolves if the process exits before that. */
  readonly failure: Promise<LabError>;
}

/**
 * The built-in proxy. It runs in its own process and process group, so that a busy lab does not slow down the
 * links.
 */
export class ProxyProcess extends ProxyClient implements AsyncDisposable {
  readonly pid: number;
  readonly ended: Promise<unknown>;
  readonly #child: ChildProcess;
  #collections = 0;

  private constructor(child: ChildProcess, pid: number, address: ApiAddress) {
    super(address);
    this.#child = child.setMaxListeners(0);
    this.ended =
      child.exitCode === null ? new Promise((resolve) => child.once('exit', resolve)) : Promise.resolve();
    this.pid = pid;
  }

  /**
   * Starts the proxy, and resolves when its API is ready at `address`. Port 0 picks a free port. Rejects with
   * `LabError('links')`.
   * @param environment additional environment variables, which mark the process as belonging to a test run
   * @param entry a command prefix that enters the network namespace of a router
   */
  static async start(
    address = '127.0.0.1:0',
    environment: Readonly<Record<string, string>> = {},
    entry: readonly string[] = [],
  ): Promise<ProxyProcess> {
    // The proxy chooses its token, because nodes of the same user could read it in the process's environment.
    const { NODE_OPTIONS: _, [tokenVariable]: _token, ...inherited } = process.env;
    const [program, ...args] = [
      ...entry,
      process.execPath,
      siblingModule(import.meta.url, './main'),
      address,
    ];
    const child = spawn(program, args, {
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe', entry.length > 0 ? 'ipc' : 'ignore'],
      env: { ...inherited, ...environment },
    }) as ChildProcessWithoutNullStreams;
    // Without free descriptors, the child has no pipes either.
    if (child.pid === undefined) {
      const [cause] = (await once(child, 'error')) as [Error];
      throw new LabError('links', `the network proxy did not start: ${cause.message}`, { cause });
    }
    serveSockets(child);
    let errorOutput = '';
    child.stderr.on('data', (chunk: Buffer) => {
      errorOutput = `${errorOutput}${chunk.toString('utf8')}`.slice(-2000);
    });
    child.stdin.on('error', () => undefined);
    try {
      const limit = AbortSignal.timeout(startTimeoutMs);
      const ended = once(child, 'exit', { signal: limit }).then(() => {
        throw new Error('it exited');
      });
      const lines = createInterface({ input: child.stdout });
      const [line] = (await Promise.race([once(lines, 'line', { signal: limit }), ended])) as [string];
      const { listening, token } = JSON.parse(line) as { listening: string; token: string };
      return new ProxyProcess(child, child.pid, { url: `http://${listening}`, token });
    } catch (error) {
      child.kill('SIGKILL');
      throw new LabError('links', `the network proxy did not start: ${String(error)} ${errorOutput}`.trim(), {
        cause: error,
      });
    }
  }

  /** Starts a proxy for many clusters. It does not keep the lab alive. */
  static async startShared(entry?: readonly string[]): Promise<ProxyProcess> {
    const socketServer = [process.execPath, siblingModule(import.meta.url, './socket-server/main')];
    const proxy = await ProxyProcess.start(undefined, {}, entry && [...socketServer, ...entry]);
    proxy.#child.unref();
    proxy.#child.channel?.unref();
    for (const pipe of proxy.#child.stdio) if (pipe instanceof Socket) pipe.unref();
    return proxy;
  }

  async forCluster(): Promise<ClusterProxy> {
    const url = `${this.url}/collections/${++this.#collections}`;
    const address = { url, token: this.token };
    const { api } = connectToxiproxy(address, endTimeoutMs);
    const failure = Promise.withResolvers<LabError>();
    const onExit = (code: number | null, signal: string | null): void =>
      failure.resolve(
        new LabError('links', `the network proxy exited with ${signal ?? `exit code ${code}`}`),
      );
    await api.post(url, {});
    this.#child.once('exit', onExit);
    return Object.assign(new ProxyClient(address), {
      pid: this.pid,
      failure: failure.promise,
      [Symbol.asyncDispose]: async () => {
        this.#child.off('exit', onExit);
        // An error here would hide the one that has ended the run. The checks report a missing capture.
        await api.delete(url).catch(() => undefined);
      },
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Closing standard input makes the proxy write the captured messages and exit. SIGKILL is the fallback if
    // it hangs.
    this.#child.stdin?.end();
    const limit = setTimeout(() => this.#child.kill('SIGKILL'), endTimeoutMs);
    await this.ended;
    clearTimeout(limit);
  }
}
