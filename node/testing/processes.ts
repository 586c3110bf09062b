/**
 * A test cluster of real node processes on loopback. Each has its own data directory, and can be killed or
 * paused.
 */
import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { NodeStatus } from '../runtime/node-status.ts';
import type { Address } from '../transport/transport.ts';

/**
 * The port range for test clusters. It avoids:
 * - the ports that lab runs use;
 * - the ephemeral ports, where a socket that dials a closed port can connect to itself;
 * - the ports that `fetch` blocks, such as 6566.
 *
 * Each cluster reserves a block of ports by listening on the block's first port. Other clusters thus cannot
 * take a node's ports while the node is down.
 */
const [lowestPort, highestPort, blockPorts] = [6_720, 10_064, 16];
const portTries = 50;
/** The default timeout. It is generous because test machines are shared. */
const defaultTimeoutMs = 60_000;
/** A node needs almost a second of CPU time to start, which takes much longer on a busy machine. */
const startTimeoutMs = 120_000;
const pollMs = 25;
/** Timeout of one attempt of a request that is retried until it succeeds. */
const tryMs = 5_000;
/** The cluster token, with which peers and administrative requests authenticate. */
export const clusterToken = 'test-token';

export interface TestResponse {
  readonly status: number;
  readonly body: Readonly<Record<string, unknown>>;
}

export interface TestNode {
  readonly id: string;
  process: ChildProcess | null;
  output: string;
}

export class TestCluster implements AsyncDisposable {
  readonly ids: readonly string[];
  readonly #directory: string;
  readonly #ports: PortBlock;
  readonly #entry: readonly string[];
  readonly #voters: readonly string[];
  readonly #nodes: ReadonlyMap<string, TestNode>;
  readonly #environment: Readonly<Record<string, string>>;

  private constructor(
    directory: string,
    ports: PortBlock,
    ids: readonly string[],
    options: TestClusterOptions,
  ) {
    this.#directory = directory;
    this.#ports = ports;
    this.ids = ids;
    this.#entry = options.mutant === undefined ? ['main.ts'] : ['mutants/run.ts', options.mutant];
    this.#voters = options.voters ?? ids;
    this.#environment = options.environment ?? {};
    this.#nodes = new Map(ids.map((id) => [id, { id, process: null, output: '' }]));
  }

  /** Starts the voters, and resolves once they have a leader. */
  static async start(size: number, options: TestClusterOptions = {}): Promise<TestCluster> {
    const ids = Array.from({ length: size }, (_, at) => `n${at + 1}`);
    const directory = await mkdtemp(join(tmpdir(), 'raft-lab-node-'));
    const cluster = new TestCluster(directory, await reservePorts(2 * size), ids, options);
    await Promise.all((options.voters ?? ids).map((id) => cluster.start(id)));
    await cluster.leader();
    return cluster;
  }

  dataDirectory(id: string): string {
    return join(this.#directory, id);
  }

  /** Returns the process of a running node. */
  process(id: string): ChildProcess {
    const { process: child } = this.#node(id);
    if (child === null) throw new Error(`${id} is not running`);
    return child;
  }

  pid(id: string): number {
    const { pid } = this.process(id);
    if (pid === undefined) throw new Error(`${id} is not running`);
    return pid;
  }

  /** Returns the address on which a node listens for peers. */
  peerAddress(id: string): Address {
    return { host: '127.0.0.1', port: this.#ports.first + this.ids.indexOf(id) };
  }

  /** Returns a node's output since its last start. */
  output(id: string): string {
    return this.#node(id).output;
  }

  /** Starts a node without waiting for it. */
  async spawn(id: string, changes: Readonly<Record<string, string>> = {}): Promise<ChildProcess> {
    const node = this.#node(id);
    await mkdir(this.dataDirectory(id), { recursive: true });
    const at = this.ids.indexOf(id);
    const [file = '', ...words] = this.#entry;
    const child = spawn(
      process.execPath,
      ['--conditions=raft-lab:source', join(import.meta.dirname, '..', file), ...words],
      {
        stdio: ['ignore', 'pipe', 'pipe'],
        env: {
          PATH: process.env.PATH,
          NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
          RAFT_ID: id,
          RAFT_PEERS: this.ids
            .map((peer, offset) => `${peer}=127.0.0.1:${this.#ports.first + offset}`)
            .join(','),
          RAFT_VOTERS: this.#voters.includes(id) ? this.#voters.join(',') : '',
          RAFT_LISTEN_PEER: `127.0.0.1:${this.#ports.first + at}`,
          RAFT_LISTEN_CLIENT: `127.0.0.1:${this.clientPort(id)}`,
          RAFT_DATA: this.dataDirectory(id),
          RAFT_CLUSTER_TOKEN: clusterToken,
          RAFT_ELECTION_MS: '300-600',
          ...this.#environment,
          ...changes,
        },
      },
    );
    node.process = child;
    node.output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk: Buffer) => (node.output += chunk.toString()));
    }
    return child;
  }

  async start(id: string): Promise<void> {
    const child = await this.spawn(id);
    const isUp = async (): Promise<boolean> => {
      if (child.exitCode !== null || child.signalCode !== null)
        throw new Error(`${id} exited during startup with this output: ${this.output(id)}`);
      return (await this.status(id)) !== undefined;
    };
    await until(`${id} serves /status`, isUp, startTimeoutMs);
  }

  /**
   * Sends a signal. Unless it is SIGSTOP or SIGCONT, waits for the process to exit and returns its exit code.
   */
  async signal(id: string, signal: NodeJS.Signals): Promise<number | null> {
    const child = this.#node(id).process;
    if (child === null) throw new Error(`${id} is not running`);
    const ended = waitForExit(child);
    child.kill(signal);
    if (signal === 'SIGSTOP' || signal === 'SIGCONT') return null;
    this.#node(id).process = null;
    return ended;
  }

  async status(id: string): Promise<NodeStatus | undefined> {
    const { status, body } = await this.try(id, 'GET', '/status');
    return status === 200 ? (body as unknown as NodeStatus) : undefined;
  }

  /** Waits until a majority of the voters follows the leader of the highest term, and returns that leader. */
  async leader(except: readonly string[] = []): Promise<string> {
    const found: { leader: string } = { leader: '' };
    await until('there is a leader', async () => {
      const running = this.ids.filter((id) => !except.includes(id) && this.#node(id).process !== null);
      const statuses = (await Promise.all(running.map((id) => this.status(id)))).filter(
        (status) => status !== undefined,
      );
      const highest = Math.max(0, ...statuses.map(({ term }) => term));
      const leader = statuses.find(({ role, term }) => role === 'leader' && term === highest)?.id;
      if (leader === undefined) return false;
      found.leader = leader;
      const voters = statuses.find(({ id }) => id === leader)?.voters ?? [];
      const following = statuses.filter((status) => voters.includes(status.id) && status.leader === leader);
      return following.length * 2 > voters.length;
    });
    return found.leader;
  }

  async call(
    id: string,
    method: string,
    path: string,
    body?: unknown,
    headers: Readonly<Record<string, string>> = {},
    limitMs = defaultTimeoutMs,
  ): Promise<TestResponse> {
    const response = await fetch(`http://127.0.0.1:${this.clientPort(id)}${path}`, {
      method,
      headers: { ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...headers },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(limitMs),
    });
    return { status: response.status, body: (await response.json()) as TestResponse['body'] };
  }

  /** Like `call`, but returns status 0 if the connection fails or times out. */
  async try(id: string, method: string, path: string, body?: unknown): Promise<TestResponse> {
    return this.call(id, method, path, body, {}, tryMs).catch(() => ({ status: 0, body: {} }));
  }

  async write(id: string, key: string, value: string): Promise<void> {
    await until(`${id} accepts a write`, async () => {
      return (await this.try(id, 'PUT', `/registers/${key}`, { value })).status === 200;
    });
  }

  async read(id: string, key: string): Promise<unknown> {
    let value: unknown;
    await until(`${id} serves a read`, async () => {
      const { status, body } = await this.try(id, 'GET', `/registers/${key}`);
      value = body.value;
      return status === 200;
    });
    return value;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of this.#nodes.values()) {
      const child = node.process;
      if (child === null) continue;
      child.kill('SIGKILL');
      await waitForExit(child);
    }
    this.#ports.lock.close();
    await rm(this.#directory, { recursive: true, force: true });
  }

  clientPort(id: string): number {
    return this.#ports.first + this.ids.length + this.ids.indexOf(id);
  }

  #node(id: string): TestNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`there is no node ${id}`);
    return node;
  }
}

export interface TestClusterOptions {
  /** The mutant to run instead of the reference node. */
  readonly mutant?: string | undefined;
  /** The initial voters. Other nodes are not started. */
  readonly voters?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
}

/** Resolves with the exit code once the process has exited. */
export function waitForExit(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve) => {
    if (child.exitCode !== null || child.signalCode !== null) resolve(child.exitCode);
    else child.once('exit', (code) => resolve(code));
  });
}

/** Polls until `condition` is true, and throws after `limitMs`. */
export async function until(
  what: string,
  condition: () => Promise<boolean>,
  limitMs = defaultTimeoutMs,
): Promise<void> {
  const start = performance.now();
  while (!(await condition())) {
    if (performance.now() - start > limitMs)
      throw new Error(`timed out after ${limitMs} ms waiting until ${what}`);
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}

interface PortBlock {
  /** The first port that nodes may use. */
  readonly first: number;
  readonly lock: Server;
}

async function reservePorts(count: number): Promise<PortBlock> {
  const blocks = (highestPort - lowestPort) / blockPorts;
  for (let tries = portTries; tries > 0 && count < blockPorts; tries -= 1) {
    const locked = lowestPort + blockPorts * Math.floor(Math.random() * blocks);
    const lock = await listen(locked);
    if (lock === undefined) continue;
    const first = locked + 1;
    const servers = await Promise.all(Array.from({ length: count }, (_, at) => listen(first + at)));
    await Promise.all(
      servers.map((server) => new Promise((closed) => server?.close(closed) ?? closed(null))),
    );
    if (!servers.includes(undefined)) return { first, lock };
    lock.close();
  }
  throw new Error(`could not find ${count} consecutive free ports between ${lowestPort} and ${highestPort}`);
}

/** Listens on the port, or resolves to undefined if it is in use. */
function listen(port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}
