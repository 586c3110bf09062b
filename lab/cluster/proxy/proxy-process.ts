import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { NodeId } from '../../formats/history/history.ts';
import { messagesFile } from '../../formats/history/messages.ts';
import { LabError } from '../../support/lab-error.ts';
import { moduleBeside } from '../../support/module-beside.ts';
import { spokenOnLinks, type KnownWire } from '../protocols/wire-for.ts';
import { connectToxiproxy } from '../network/toxiproxy-client.ts';
import type { DirectedProxy } from '../network/toxics-of.ts';
import { proxyNameOf, type ProxyServer } from '../network/toxiproxy-links.ts';
import type { Traffic } from './toxic.ts';

/** A busy machine takes its time to start a process. */
const startTimeoutMs = 120_000;

/** In the end it writes the record of messages, which takes seconds after a long run. */
const endTimeoutMs = 120_000;

interface RecordOptions {
  readonly voters: readonly NodeId[];
  /** Names the protocol between the nodes: that of `docs/rpc.md` by default. */
  readonly adapter?: { readonly wire?: KnownWire } | undefined;
  /** For the record of the messages. */
  readonly logDirectory: string;
  readonly timeNs?: () => number;
  /** The value of `process.hrtime.bigint()` at which `timeNs` was 0. */
  readonly originNs?: bigint | undefined;
}

/** Our proxy, in a process and a process group of its own, so that a busy lab slows no link down. */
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
   * Resolves when the API answers at this address; port 0 means any. Rejects with a `LabError('links')`.
   * @param environment is added to the process's own, to identify its run
   */
  static async start(
    address = '127.0.0.1:0',
    environment: Readonly<Record<string, string>> = {},
  ): Promise<ProxyProcess> {
    const { NODE_OPTIONS: _, ...inherited } = process.env;
    const child = spawn(process.execPath, [moduleBeside(import.meta.url, './main'), address], {
      detached: true,
      stdio: ['pipe', 'pipe', 'pipe'],
      env: { ...inherited, ...environment },
    });
    let complaints = '';
    child.stderr.on('data', (chunk: Buffer) => {
      complaints = `${complaints}${chunk.toString('utf8')}`.slice(-2000);
    });
    child.stdin.on('error', () => undefined);
    try {
      const limit = AbortSignal.timeout(startTimeoutMs);
      const ended = once(child, 'exit', { signal: limit }).then(() => {
        throw new Error('it ended');
      });
      const lines = createInterface({ input: child.stdout });
      const [line] = (await Promise.race([once(lines, 'line', { signal: limit }), ended])) as [string];
      const { listening } = JSON.parse(line) as { listening: string };
      return new ProxyProcess(child, child.pid ?? 0, `http://${listening}`);
    } catch (error) {
      child.kill('SIGKILL');
      throw new LabError('links', `the links' proxy did not come up: ${String(error)} ${complaints}`.trim(), {
        cause: error,
      });
    }
  }

  /** Has it record the messages between nodes, and returns it as the server that is to have these proxies. */
  async recording(options: RecordOptions, proxies: readonly DirectedProxy[]): Promise<ProxyServer> {
    const { logDirectory, timeNs, voters, adapter } = options;
    const originNs = options.originNs ?? process.hrtime.bigint() - BigInt(Math.round(timeNs?.() ?? 0));
    const between = proxies.filter(({ from }) => from !== 'clients');
    const toxiproxy = connectToxiproxy(this.url);
    await toxiproxy.api.post(`${this.url}/listening`, {
      path: join(logDirectory, messagesFile),
      beganNs: String(originNs),
      links: Object.fromEntries(between.map(({ from, to }) => [proxyNameOf({ from, to }), { from, to }])),
      voters,
      wire: spokenOnLinks(adapter?.wire),
    });
    return { toxiproxy, proxies, listens: true };
  }

  /** By the name of each proxy. */
  async traffic(): Promise<ReadonlyMap<string, Traffic>> {
    const { data } = await connectToxiproxy(this.url).api.get<Record<string, Traffic>>(`${this.url}/traffic`);
    return new Map(Object.entries(data));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // The proxy ends with its standard input, and then writes the record of messages. SIGKILL needs nothing
    // of it.
    this.#child.stdin?.end();
    const limit = setTimeout(() => this.#child.kill('SIGKILL'), endTimeoutMs);
    await this.#ended;
    clearTimeout(limit);
  }
}
