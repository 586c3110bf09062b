/** The lab's end of `recorder/stepping.c`: it runs one node's clock, and is the other end of the node's connections. */
import { once } from 'node:events';
import { chmod } from 'node:fs/promises';
import { createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../formats/history/history.ts';
import { RelayedConnection, type RelayCommand } from './relayed-connection.ts';

/**
 * In the order of `enum message_kind`. Times are in nanoseconds.
 *
 * - `begin` has the wall time, or 0 for the machine's clock, and the peers' addresses.
 * - `skip` moves the clock by a time in which nothing is due. `run` runs the node for a time.
 * - `quiet` ends a run. It has the wall time, and the time until the next deadline.
 * - `dial` opens a connection to an address of the node. `accept` has the peer and the port that the node has dialled.
 * - `data`, `end` and `reset` concern a connection, in either direction.
 * - `problem` has a text.
 */
const kinds = ['begin', 'skip', 'run', 'quiet', 'dial', 'accept', 'data', 'end', 'reset', 'problem'] as const;
type Kind = (typeof kinds)[number];
const headerBytes = 12;
const nsPerMs = 1e6;
/** The node's clock creeps at 1/1024 of real time, so a deadline may be this much nearer than it was. */
const creepNsMax = 2e5;

/** `stepped` nodes follow the lab's clock. `real` ones keep the machine's, and only their bytes wait for the lab. */
export type Stepping = 'stepped' | 'real';

export interface StepperOptions {
  readonly stepping: Stepping;
  /** The path of the recorder's executable. */
  readonly program: string;
  /** Where the recorder connects to the lab. */
  readonly socketPath: string;
  /** The addresses that the node dials, without its own. Port 0 stands for all ports of a peer that has its own IP address. */
  readonly peers: ReadonlyMap<NodeId, string>;
  readonly listenPeer: string;
  readonly listenClient: string;
}

export class Stepper implements Disposable {
  readonly options: StepperOptions;
  /** Gets each connection that the node opens to a peer, and the address unless that is a proxy's. */
  onDial: ((to: NodeId, connection: RelayedConnection, address: string | undefined) => void) | undefined;
  /** Is called whenever the lab writes to the node as a client. */
  onRequest: (() => void) | undefined;
  /** Replaces the cluster's setting from the next start on, so that one cluster can serve several scenarios. */
  snapshotEntries: number | undefined;
  /** Why the node may not follow its clock, as the predicate of a sentence. */
  problem: string | undefined;
  /** Grows whenever the node gets bytes or time. While it stays the same, so does the node. */
  inputs = 0;
  readonly #server: Server;
  readonly #connections = new Map<number, RelayedConnection>();
  #recorder: Socket | undefined;
  #attachment = Promise.withResolvers<undefined>();
  #isExpected = false;
  #received: Buffer = Buffer.alloc(0);
  #nextId = 0;
  #epochNs = 0n;
  #nowNs = 0;
  #dueNs = 0;
  /** The time that has passed without the recorder knowing yet. */
  #skippedNs = 0;
  #hasInput = false;
  #run: PromiseWithResolvers<undefined> | undefined;

  static async create(options: StepperOptions): Promise<Stepper> {
    const server = createServer().listen(options.socketPath).unref();
    await once(server, 'listening');
    // A recorder in a container may run as any user. The socket's folder keeps others out.
    await chmod(options.socketPath, 0o666);
    return new Stepper(options, server);
  }

  private constructor(options: StepperOptions, server: Server) {
    this.options = options;
    this.#server = server.on('connection', (socket) => this.#attach(socket));
    this.resetClock(0);
  }

  /** The node's time since `resetClock`. It goes on across restarts. */
  get nowNs(): number {
    return this.#nowNs;
  }

  get isAttached(): boolean {
    return this.#recorder !== undefined;
  }

  /** Resolves once a recorder has connected. */
  get attached(): Promise<undefined> {
    return this.#attachment.promise;
  }

  /** Whether the node has dealt with all its input. */
  get isQuiet(): boolean {
    return !this.isAttached || (!this.#hasInput && this.#run === undefined);
  }

  /** Sets the wall clock of a node that is down to the machine's, plus an offset. */
  resetClock(offsetMs: number): void {
    this.#epochNs = BigInt(Math.round((Date.now() + offsetMs) * 1e3)) * 1_000n;
    this.#nowNs = 0;
  }

  /** Call this before each start of the node. No other connection is accepted, so the node cannot pose as its recorder. */
  beginIncarnation(): void {
    this.#detach();
    this.#isExpected = true;
  }

  /** Runs the node for this long, and resolves when it is quiet or has ended. */
  async run(ms: number): Promise<void> {
    while (this.#run !== undefined) await this.#run.promise;
    const ns = Math.round(ms * nsPerMs);
    const isReal = this.options.stepping === 'real';
    if (!this.isAttached || (!isReal && !this.#hasInput && (ns === 0 || this.#nowNs + ns < this.#dueNs))) {
      this.#nowNs += ns;
      this.#skippedNs += ns;
      return;
    }
    const run = (this.#run = Promise.withResolvers());
    if (isReal) {
      this.#nowNs += ns;
      if (ms > 0) await sleep(ms);
    }
    if (isReal || ns > 0) this.inputs += 1;
    this.#send('run', 0, int64(isReal ? 0 : ns));
    this.#hasInput = false;
    await run.promise;
  }

  /** Makes the next run ask the recorder, which shows what the node has done by itself. */
  wake(): void {
    this.inputs += 1;
    this.#hasInput = true;
  }

  dial(address: string): RelayedConnection {
    const id = (this.#nextId += 2);
    const connection = this.#open(id);
    if (this.isAttached) this.#send('dial', id, packed(address));
    else queueMicrotask(() => this.#take('reset', id, Buffer.alloc(0)));
    return connection;
  }

  /** Connects an HTTP client to the node, once that has started. The node deals with each request at once. */
  async dialAsClient(port: 'listenPeer' | 'listenClient'): Promise<Socket> {
    // A request must not wait for a later incarnation.
    if (!this.isAttached && !this.#isExpected) throw new Error('the node is down');
    await this.attached;
    await this.run(0);
    return this.dial(this.options[port]).asSocket(() => {
      void this.run(0);
      this.onRequest?.();
    });
  }

  [Symbol.dispose](): void {
    this.#detach();
    this.#server.close();
  }

  #attach(socket: Socket): void {
    socket.on('error', () => undefined);
    if (!this.#isExpected) {
      socket.destroy();
      return;
    }
    [this.#isExpected, this.#recorder, this.#skippedNs] = [false, socket, 0];
    socket.on('data', (bytes: Buffer) => this.#receive(bytes));
    socket.on('close', () => socket === this.#recorder && this.#detach());
    const { stepping, peers } = this.options;
    const wallNs = stepping === 'real' ? 0n : this.#epochNs + BigInt(this.#nowNs);
    this.#send('begin', 0, Buffer.concat([int64(wallNs), ...peers.values().map(packed)]));
    this.#attachment.resolve(undefined);
  }

  #detach(): void {
    if (this.#recorder === undefined) return;
    this.#recorder.destroy();
    [this.#recorder, this.#received, this.#attachment] = [
      undefined,
      Buffer.alloc(0),
      Promise.withResolvers(),
    ];
    for (const id of this.#connections.keys()) this.#take('reset', id, this.#received);
    this.#endRun();
  }

  #endRun(): void {
    this.#run?.resolve(undefined);
    this.#run = undefined;
  }

  #open(id: number): RelayedConnection {
    const command: RelayCommand = (kind, bytes) => {
      if (this.#connections.has(id)) this.#send(kind, id, bytes);
      if (kind === 'reset') this.#connections.delete(id);
    };
    const connection = new RelayedConnection(command);
    this.#connections.set(id, connection);
    return connection;
  }

  #send(kind: Kind, id: number, data: Buffer = Buffer.alloc(0)): void {
    const recorder = this.#recorder;
    if (recorder === undefined) return;
    if (recorder.writableCorked === 0) {
      recorder.cork();
      process.nextTick(() => recorder.uncork());
    }
    const skippedNs = this.#skippedNs;
    this.#skippedNs = 0;
    if (skippedNs > 0) this.#send('skip', 0, int64(skippedNs));
    recorder.write(new Uint8Array(Uint32Array.of(kinds.indexOf(kind), id, data.length).buffer));
    recorder.write(data);
    if (kind !== 'run' && kind !== 'skip') this.inputs += 1;
    this.#hasInput = true;
  }

  #receive(bytes: Buffer): void {
    let rest = this.#received.length === 0 ? bytes : Buffer.concat([this.#received, bytes]);
    while (rest.length >= headerBytes && rest.length >= headerBytes + rest.readUInt32LE(8)) {
      const end = headerBytes + rest.readUInt32LE(8);
      this.#take(kinds[rest.readUInt32LE(0)], rest.readUInt32LE(4), rest.subarray(headerBytes, end));
      rest = rest.subarray(end);
    }
    this.#received = rest;
  }

  #take(kind: Kind | undefined, id: number, data: Buffer): void {
    const connection = this.#connections.get(id);
    if (kind === 'data') connection?.onData?.(data);
    else if (kind === 'end') connection?.onEnd?.();
    else if (kind === 'reset') {
      this.#connections.delete(id);
      connection?.onReset?.();
    } else if (kind === 'accept') {
      const [to = '', address = ''] = [...this.options.peers][data.readUInt32LE(0)] ?? [];
      this.onDial?.(
        to,
        this.#open(id),
        address.endsWith(':0') ? address.replace(/0$/, String(data.readUInt32LE(4))) : undefined,
      );
    } else if (kind === 'problem') this.problem ??= data.toString();
    else if (kind === 'quiet') this.#takeQuiet(data);
  }

  #takeQuiet(data: Buffer): void {
    if (this.options.stepping === 'stepped') this.#nowNs = Number(data.readBigInt64LE(0) - this.#epochNs);
    this.#dueNs = this.#nowNs + Number(data.readBigInt64LE(8)) - creepNsMax;
    this.#endRun();
  }
}

function int64(value: number | bigint): Buffer {
  return Buffer.from(BigInt64Array.of(BigInt(value)).buffer);
}

/** Returns `1.2.3.4:5` as a `struct address`. */
function packed(address: string): Buffer {
  const [host = '', port = ''] = address.split(':');
  return Buffer.from([...host.split('.').map(Number), Number(port) >> 8, Number(port) & 0xff]);
}
