/**
 * A node of a simulated cluster. It runs the real reference node on a simulated disk, network and clock, and
 * can be killed, paused and restarted.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { votersOnly } from '@raft-lab/node/core/configuration.ts';
import type { Message } from '@raft-lab/node/core/messages.ts';
import { compose } from '@raft-lab/node/mutants/mutant.ts';
import { referenceComposition, type Composition } from '@raft-lab/node/runtime/composition.ts';
import { Node } from '@raft-lab/node/runtime/node.ts';
import { traced } from '@raft-lab/node/runtime/trace.ts';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { randomFraction } from '../world/conditions.ts';
import type { ScheduledEvent } from '../world/event-queue.ts';
import { NodeMonitor } from './node-monitor.ts';
import type { Receiver } from './peer-network.ts';
import { withClockStops } from './clock-stops.ts';
import { SimDisk } from './sim-disk.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { World } from './world.ts';
import type { HttpReply } from '../world/sim-endpoint.ts';
import type { ProcessState } from '../world/world-event.ts';

/** A node between one start and the following exit. */
interface Incarnation {
  readonly node: Node;
  readonly monitor: NodeMonitor;
}

/** Number of most recent output lines that are kept per node. */
const outputLinesMax = 50;
const msPerSecond = 1_000;
const noBody = new Uint8Array(0);
const utf8 = new TextEncoder();

export class ReferenceNode implements Receiver {
  readonly id: NodeId;
  readonly disk: SimDisk;
  readonly #world: World;
  readonly #random: Random;
  #state: ProcessState = 'down';
  #starts = 0;
  #incarnation: Incarnation | null = null;
  /** Callbacks that were deferred while the node was paused, in order. */
  #inbox: (() => void)[] = [];
  /** Callbacks of the pending HTTP requests. */
  readonly #open = new Set<(reply: HttpReply) => void>();
  readonly #output: string[] = [];
  #lastTickNs = 0;
  #nextTick: ScheduledEvent | undefined;
  /** The clock drift: the node's ticks last this many times their nominal length. */
  #drift = 1;

  constructor(id: NodeId, world: World) {
    this.id = id;
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, `node-${id}`));
    this.disk = new SimDisk(world, id);
  }

  get state(): ProcessState {
    return this.#state;
  }

  get starts(): number {
    return this.#starts;
  }

  /**
   * Whether connections to the node succeed. This includes a paused node, because the kernel still accepts
   * connections for a paused process.
   */
  get isUp(): boolean {
    return this.#state === 'up' || this.#state === 'paused';
  }

  /** The current incarnation, or null if the node is down, starting or paused. */
  get running(): Incarnation | null {
    return this.#state === 'up' ? this.#incarnation : null;
  }

  get output(): string {
    return this.#output.join('\n');
  }

  start(onReady: () => void): void {
    this.#setState('starting');
    this.disk.repair();
    this.#starts += 1;
    const start = this.#starts;
    const { conditions, time } = this.#world;
    const [min, max] = conditions.startMs;
    time.after((min + randomFraction(this.#random) * (max - min)) * nsPerMs, () => {
      if (this.#starts !== start || this.#state !== 'starting') return;
      time.settled();
      // `onReady` is also called if startup fails. The failure is reported as an exit.
      void this.#begin(start)
        .catch((error: unknown) => this.#fail(error))
        .then(onReady);
    });
  }

  /**
   * Stops the node immediately.
   * @param finalLine a last line for the node's output. Omitted if the node is killed, since it then has no
   * time to print.
   * @param isPowerCut whether the machine loses power, so that unflushed data can be lost
   */
  end(finalLine?: string, isPowerCut = false): void {
    if (this.isUp) this.#world.counts.crashes += 1;
    if (finalLine !== undefined) this.#print(finalLine);
    this.#setState('down');
    this.#incarnation?.node.stop();
    this.#incarnation = null;
    this.#inbox = [];
    this.disk.crash(isPowerCut);
    for (const respond of this.#open) respond('closed');
    this.#open.clear();
  }

  pause(): void {
    this.#setState('paused');
    this.#world.counts.pauses += 1;
  }

  resume(): void {
    this.#setState('up');
    const { time, tickMs } = this.#world;
    const missed = Math.floor((time.nowNs() - this.#lastTickNs) / (tickMs * nsPerMs)) - 1;
    this.#tick(this.#starts, Math.max(0, missed));
    const inbox = this.#inbox;
    this.#inbox = [];
    // Schedule each callback as a separate event, so that its effects complete before the next one runs.
    for (const work of inbox) time.after(0, work);
  }

  receive(from: NodeId, message: Message): void {
    this.#inProcess(() => this.#incarnation?.node.receive(from, [message]));
  }

  peerRestarted(peer: NodeId): void {
    this.#inProcess(() => this.#incarnation?.node.peerRestarted(peer));
  }

  /** Handles an HTTP request. `respond` is called at most once. */
  serve(
    { method, path, headers = {}, body = '' }: EndpointRequest,
    respond: (reply: HttpReply) => void,
  ): void {
    const once = (reply: HttpReply): void => {
      if (this.#open.delete(once)) respond(reply);
    };
    this.#open.add(once);
    this.#inProcess(() => {
      this.#world.time.settled();
      void this.#incarnation?.node
        .respond({ method, path, headers, body: body === '' ? noBody : utf8.encode(body) })
        .then((response) => {
          if (response.status === 500) this.#fail(new Error(`${method} ${path} failed with status 500`));
          else once(response);
        });
    });
  }

  async #begin(start: number): Promise<void> {
    const world = this.#world;
    const { conditions, time, tickMs, catchUpTicks, nodes, voters, mutant, emit } = world;
    const { chunkBytes } = conditions;
    const untraced = mutant === undefined ? referenceComposition : compose(mutant, referenceComposition);
    const parts = world.isTraced
      ? traced(untraced, (lines) => emit({ kind: 'trace', node: this.id, lines }))
      : untraced;
    const createRaft: Composition['createRaft'] = (options) =>
      parts.createRaft({
        ...options,
        chunkBytes,
        keptEntries: world.keptEntries ?? options.keptEntries,
        timing: { ...options.timing, catchUpTicks },
      });
    const storage = await parts.openStorage({
      disk: this.disk.mount((work) => this.#inProcess(work, start)),
      directory: '',
      fileBytesMax: conditions.disk.logFileBytesMax,
      node: this.id,
      firstConfiguration: votersOnly(voters.includes(this.id) ? voters : []),
      onFull: () => undefined,
      onFailure: (error) => this.#fail(error),
    });
    if (this.#starts !== start || this.#state !== 'starting') return;
    this.#setState('up');
    if (start > 1) world.counts.restarts += 1;
    this.#print(`${this.id} starts, incarnation ${start}`);
    this.#drift = 1 + (randomFraction(this.#random) * 2 - 1) * conditions.drift;
    if (this.#drift !== 1) world.counts.clocksAdrift += 1;
    const incarnation = start * nodes.length + nodes.indexOf(this.id);
    const monitor = new NodeMonitor(this.id, storage.recovered, world);
    const composition = withClockStops({ ...parts, createRaft, rules: world.rules }, incarnation, time);
    const node = new Node({
      settings: { ...world.settings, id: this.id },
      names: nodes,
      composition: world.checksInvariants ? monitor.watch(composition) : composition,
      incarnation,
      tickMs,
      storage,
      transport: { send: (to, messages) => this.#send(monitor, to, messages) },
      nowMs: () => time.nowNs() / nsPerMs,
      nextTurn: (run) => time.soon(() => this.#inProcess(run, start)),
      random: () => randomFraction(this.#random),
      onError: (what, error) => this.#print(`${what}: ${String(error)}`),
      onFailure: (error) => this.#fail(error),
    });
    this.#incarnation = { node, monitor };
    node.begin();
    world.network.restarted(this.id);
    this.#lastTickNs = time.nowNs();
    this.#tickLater(start);
  }

  /** Returns false if the receiver is known to be unreachable. */
  #send(monitor: NodeMonitor, to: NodeId, messages: readonly Message[]): boolean {
    let isSent = true;
    for (const message of messages) {
      const outgoing = { to, message };
      if (this.#world.checksInvariants) monitor.onSend(outgoing);
      isSent = this.#world.network.send(this.id, outgoing) && isSent;
    }
    return isSent;
  }

  /**
   * Runs `work` on behalf of one process of this node, identified by its start number. Defers `work` if that
   * process is paused, and does nothing if the process has exited.
   */
  #inProcess(work: () => void, start = this.#starts): void {
    if (this.#starts !== start || this.#state === 'down') return;
    if (this.#state === 'paused') this.#inbox.push(() => this.#inProcess(work, start));
    else work();
  }

  #tickLater(start: number): void {
    const { time, tickMs } = this.#world;
    // After a pause shorter than a tick, the earlier timer is still pending, and would double the clock's speed.
    if (this.#nextTick !== undefined) this.#nextTick.run = null;
    this.#nextTick = time.after(tickMs * this.#drift * nsPerMs, () => {
      // A paused node gets no ticks. `resume` starts the ticks again.
      if (this.#state !== 'paused') this.#tick(start, 0);
    });
  }

  #tick(start: number, missed: number): void {
    if (this.#starts !== start || this.#state !== 'up') return;
    this.#lastTickNs = this.#world.time.nowNs();
    this.#tickLater(start);
    // `tick` returns true if a client request timed out. Simulated time must not advance until the
    // client has handled the timeout.
    if (this.#incarnation?.node.tick(missed) === true) this.#world.time.settled();
  }

  #setState(state: ProcessState): void {
    this.#state = state;
    this.#world.emit({ kind: 'state', node: this.id, state });
  }

  /** Crashes the node after a fatal error, and reports the error to the cluster. */
  #fail(error: unknown): void {
    this.end(error instanceof Error ? error.message : String(error));
    this.#world.failed(this.id, error);
  }

  #print(line: string): void {
    const seconds = this.#world.time.nowNs() / nsPerMs / msPerSecond;
    this.#output.push(`${seconds.toFixed(6)} ${line}`);
    if (this.#output.length > outputLinesMax) this.#output.shift();
  }
}
