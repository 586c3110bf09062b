import { spawn, type ChildProcess, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { NodeId } from '../../formats/history/history.ts';
import { messagesFile } from '../../formats/history/messages.ts';
import { LabError } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { captureSettingsOf, type KnownProtocol } from '../../adapters/protocols/known-protocols.ts';
import { connectToxiproxy } from '../toxiproxy-client.ts';
import type { DirectedProxy } from '../toxics-of.ts';
import { proxyNameOf, type ProxyServer } from '../toxiproxy-links.ts';
import { serveSockets } from './sockets.ts';
import type { Traffic } from './toxic.ts';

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

interface RecordOptions {
  readonly voters: readonly NodeId[];
  /**
   * The adapter, whose `wire` field names the peer protocol. The default protocol is that of `docs/reference/rpc.md`.
   */
  readonly adapter?: { readonly wire?: KnownProtocol } | undefined;
  /** The directory for `messages.jsonl`. */
  readonly logDirectory: string;
  readonly timeNs?: () => number;
  /** The value of `process.hrtime.bigint()` at which `timeNs` was 0. */
  readonly originNs?: bigint | undefined;
}

/**
 * The built-in proxy. It runs in its own process and process group, so that a busy lab does not slow down the
 * links.
 */
export class ProxyProcess implements AsyncDisposable {
  readonly url: string;
  readonly pid: number;
  readonly #child: ChildProcess;
  readonly #ended: Promise<unknown>;

  private constructor(child: ChildProcess, pid: number, url: string) {
    this.#child = child;
    this.#ended =
      child.exitCode === null ? new Promise((resolve) => child.once('exit', resolve)) : Promise.resolve();
    this.pid = pid;
    this.url = url;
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
    const { NODE_OPTIONS: _, ...inherited } = process.env;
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
      const { listening } = JSON.parse(line) as { listening: string };
      return new ProxyProcess(child, child.pid ?? 0, `http://${listening}`);
    } catch (error) {
      child.kill('SIGKILL');
      throw new LabError('links', `the network proxy did not start: ${String(error)} ${errorOutput}`.trim(), {
        cause: error,
      });
    }
  }

  /** Enables message capture, and returns this process as the server for `proxies`. */
  async recording(options: RecordOptions, proxies: readonly DirectedProxy[]): Promise<ProxyServer> {
    const { logDirectory, timeNs, voters, adapter } = options;
    const originNs = options.originNs ?? process.hrtime.bigint() - BigInt(Math.round(timeNs?.() ?? 0));
    const between = proxies.filter(
      ({ from, to, extraPort }) =>
        from !== 'clients' && from !== 'observer' && from !== to && extraPort === undefined,
    );
    const toxiproxy = connectToxiproxy(this.url);
    await toxiproxy.api.post(`${this.url}/listening`, {
      path: join(logDirectory, messagesFile),
      beganNs: String(originNs),
      links: Object.fromEntries(between.map(({ from, to }) => [proxyNameOf({ from, to }), { from, to }])),
      voters,
      wire: captureSettingsOf(adapter?.wire),
    });
    return { toxiproxy, proxies, isCapturing: true };
  }

  /** Returns the byte counters by proxy name. */
  async traffic(): Promise<ReadonlyMap<string, Traffic>> {
    const { data } = await connectToxiproxy(this.url).api.get<Record<string, Traffic>>(`${this.url}/traffic`);
    return new Map(Object.entries(data));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // Closing standard input makes the proxy write the captured messages and exit. SIGKILL is the fallback if
    // it hangs.
    this.#child.stdin?.end();
    const limit = setTimeout(() => this.#child.kill('SIGKILL'), endTimeoutMs);
    await this.#ended;
    clearTimeout(limit);
  }
}
