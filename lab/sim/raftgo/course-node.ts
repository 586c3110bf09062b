/** A node that runs a student's Raft in virtual time. It can be killed, paused and restarted. */
import { crc32 } from 'node:zlib';
import { forkSeed } from '@raft-lab/workloads';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { ScheduledEvent } from '../world/event-queue.ts';
import type { HttpReply } from '../world/sim-node.ts';
import type { ProcessState } from '../world/world-event.ts';
import type { CourseContext } from './course-context.ts';
import { traitsPath } from './course-program.ts';
import type { ExceededLimit, GoStack } from './course-run.ts';
import { Frame } from './frames.ts';
import { GoInstance, ProgramExit } from './go-instance.ts';
import { LimitExceeded, outOfMemory } from './limits.ts';
import { MemoryDisk } from './memory-disk.ts';
import { NodeOutput } from './node-output.ts';
import { SourceObserver } from './source-observer.ts';

export interface NodeEvents {
  /** The node sent a line to the voter at this position. `stack` is set if stacks are recorded. */
  send(node: CourseNode, peer: number, line: Buffer, stack: GoStack | undefined): void;
  /** The node exited by itself after it had started. */
  exited(node: CourseNode, code: number): void;
  exceeded(limit: ExceededLimit): void;
}

/** Thrown through the node's code if it is killed in the middle of a step. */
class Killed extends Error {}

/**
 * The garbage is estimated from the steps and the bytes that the node sends and saves. The real amount is not
 * used, because it depends on what the node prints.
 */
const garbage = { perStep: 3_000, perByte: 8, collectedAt: 12 * 2 ** 20 };
/** Go exits with this code after a panic. */
const crashCode = 2;

export class CourseNode {
  readonly id: NodeId;
  readonly disk = new MemoryDisk();
  readonly output: NodeOutput;
  /** If set, it is called after each flush and each message to a peer, and may call `end`. */
  onEffect: (() => void) | undefined;
  readonly #context: CourseContext;
  readonly #events: NodeEvents;
  #state: ProcessState = 'down';
  #starts = 0;
  #incarnation: { readonly instance: GoInstance; readonly observer: SourceObserver } | undefined;
  #timer: ScheduledEvent | undefined;
  #garbage = 0;
  /** The steps that were deferred while the node was paused. */
  #deferred: (() => void)[] = [];
  #onStarted: (isReady: boolean) => void = () => undefined;
  /** The callbacks of the requests that the node is handling, by ID. They get undefined if the node ends. */
  readonly #open = new Map<number, (response: Buffer | undefined) => void>();
  #lastId = 0;

  constructor(id: NodeId, context: CourseContext, events: NodeEvents) {
    this.id = id;
    this.#context = context;
    this.#events = events;
    this.output = new NodeOutput(id, () => context.time.nowNs());
  }

  get state(): ProcessState {
    return this.#state;
  }

  get starts(): number {
    return this.#starts;
  }

  /** Whether connections to the node succeed, which they also do while it is paused. */
  get isUp(): boolean {
    return this.#state === 'up' || this.#state === 'paused';
  }

  /** Calls `onStarted` once: when the node is ready, or when it ends before that. */
  start(onStarted: (isReady: boolean) => void): void {
    const { program, voters, electionMs, snapshotEntries, recordsStacks, usage, observed } = this.#context;
    const { id, disk, output } = this;
    this.#starts += 1;
    [this.#state, this.#onStarted, this.#garbage] = ['starting', onStarted, 0];
    [disk.stalledUntilNs, disk.failure] = [0, undefined];
    if (!disk.files.has(traitsPath)) disk.create(traitsPath, Buffer.from(program.traits));
    output.startIncarnation(this.#starts);
    const seed = forkSeed(this.#context.seed, `${id} ${this.#starts}`);
    const observer = new SourceObserver(this.#context, id, this.#starts, seed);
    const instance = new GoInstance(program, {
      seed,
      disk,
      usage,
      env: {
        ...program.env,
        RAFT_ID: id,
        RAFT_VOTERS: voters.join(),
        RAFT_CLUSTER_TOKEN: clusterToken,
        RAFT_ELECTION_MS: electionMs.join('-'),
        RAFT_SNAPSHOT_ENTRIES: snapshotEntries,
        RAFT_LAB_STACKS: Number(recordsStacks === true),
        RAFT_LAB_PACKAGE: program.packagePath,
      },
      print: (text) => {
        usage.addWork(text.length);
        output.write(text.toString());
      },
      stall: (site) => observer.stall(site, this.#state === 'starting'),
      flushed: (data) => {
        observed.digest.text(`${id} ${crc32(data)}`);
        this.#hadEffect(data.length);
      },
      receive: (kind, frameId, data) => this.#receive(observer, kind, frameId, data),
    });
    this.#incarnation = { instance, observer };
    this.#step(this.#starts);
  }

  /** Stops the node at once. */
  end(): void {
    this.#incarnation?.observer.countBlocks(this.#incarnation.instance);
    this.#incarnation?.instance.memory.release();
    const wasStarting = this.#state === 'starting';
    [this.#state, this.#incarnation, this.#deferred, this.onEffect] = ['down', undefined, [], undefined];
    this.#cancelTimer();
    for (const respond of this.#open.values()) respond(undefined);
    this.#open.clear();
    if (wasStarting) this.#onStarted(false);
  }

  pause(): void {
    if (this.#state === 'up') this.#state = 'paused';
  }

  resume(): void {
    if (this.#state !== 'paused') return;
    this.#state = 'up';
    for (const step of this.#deferred.splice(0)) this.#context.time.after(0, step);
  }

  /** Handles a peer's request line. The response is valid only during the call of `respond`. */
  handle(line: Uint8Array, respond: (response: Buffer | undefined) => void): void {
    this.#request(Frame.peerRequest, line, respond);
  }

  /** Ends a call that the incarnation number `start` made, with the peer's response or without one. */
  complete(start: number, id: number, response?: Uint8Array): void {
    this.#step(start, Frame.peerResponse, id, response);
  }

  serve(
    { method, path, headers = {}, body = '' }: EndpointRequest,
    respond: (reply: HttpReply) => void,
  ): void {
    const text = [method, path, ...Object.entries(headers).flat(), '', body].join('\n');
    this.#request(Frame.clientRequest, Buffer.from(text), (response) => {
      const [status, type = '', content = ''] = response?.toString().split('\n') ?? [];
      respond(
        status === undefined
          ? 'closed'
          : { status: Number(status), headers: { 'content-type': type }, body: content },
      );
    });
  }

  /** Returns the stacks of all goroutines, as Go prints them. */
  dumpStacks(): string {
    let dump = '';
    this.#run((instance, observer) => (dump = observer.dump(instance).text));
    return dump;
  }

  /** Records the locks that have been held since `sinceNs` at least, and for which goroutines wait. */
  findDeadlocks(sinceNs: number): void {
    if (this.#state !== 'paused')
      this.#run((instance, observer) => observer.findDeadlocks(instance, sinceNs));
  }

  #request(kind: number, data: Uint8Array, respond: (response: Buffer | undefined) => void): void {
    this.#open.set(++this.#lastId, respond);
    this.#step(this.#starts, kind, this.#lastId, data);
  }

  #step(start: number, kind?: number, id?: number, data?: Uint8Array): void {
    if (start !== this.#starts) return;
    if (this.#state === 'paused') {
      this.#deferred.push(() => this.#step(start, kind, id, data));
      return;
    }
    const { time } = this.#context;
    this.#run((instance, observer) => {
      instance.step(time.nowNs(), kind, id, data);
      observer.endStep(instance, kind === Frame.peerRequest ? data : undefined);
      this.output.survived();
      this.#garbage += garbage.perStep + garbage.perByte * (data?.length ?? 0);
      if (this.#garbage > garbage.collectedAt) {
        this.#garbage = 0;
        instance.call('collect');
      }
      if (this.#timer?.atNs === instance.wakeNs && this.#timer.run !== null) return;
      this.#cancelTimer();
      if (instance.wakeNs < Infinity)
        this.#timer = time.after(instance.wakeNs - time.nowNs(), () => this.#step(start));
    });
  }

  #cancelTimer(): void {
    if (this.#timer !== undefined) this.#timer.run = null;
  }

  #receive(observer: SourceObserver, kind: number, id: number, data: Buffer): void {
    if (kind === Frame.peerRequest || kind === Frame.peerNotice) {
      this.#context.usage.addRequest(data.length);
      this.#events.send(this, id, data, observer.sent(data));
      this.#hadEffect(data.length);
    } else if (kind === Frame.peerResponse || kind === Frame.clientResponse) {
      const respond = this.#open.get(id);
      this.#open.delete(id);
      if (kind === Frame.peerResponse) observer.responded(data);
      respond?.(data);
      if (kind === Frame.peerResponse) this.#hadEffect(data.length);
    } else if (kind === Frame.ready && this.#state === 'starting') {
      this.#state = 'up';
      this.#onStarted(true);
    } else observer.receive(kind, id, data);
  }

  #hadEffect(bytes: number): void {
    this.#garbage += garbage.perByte * bytes;
    this.onEffect?.();
    if (this.#state === 'down') throw new Killed();
  }

  /** Runs the node's code unless the node is down, and handles the ways in which that code can end. */
  #run(work: (instance: GoInstance, observer: SourceObserver) => void): void {
    if (this.#incarnation === undefined) return;
    const { instance, observer } = this.#incarnation;
    try {
      work(instance, observer);
    } catch (error) {
      if (error instanceof Killed) return;
      const exceeded = limitBehind(error, this.output.fatal);
      if (exceeded !== undefined) {
        const [atNs, message] = [this.#context.time.nowNs(), `${this.id} ${exceeded.message}.`];
        this.#events.exceeded({
          node: this.id,
          atNs,
          kind: exceeded.kind,
          message,
          at: observer.lastLine(instance),
        });
        return;
      }
      // A RangeError means that the node passed an address outside its memory.
      if (!(error instanceof ProgramExit || isNamed(error, 'RuntimeError') || isNamed(error, 'RangeError')))
        throw error;
      // Go ends with a trap after it has reported a panic.
      if (!(error instanceof ProgramExit) && this.output.fatal === undefined)
        this.output.write(`fatal error: ${error.message}\n`);
      this.#exit(observer, error instanceof ProgramExit ? error.code : crashCode);
    }
  }

  #exit(observer: SourceObserver, code: number): void {
    const wasUp = this.isUp;
    this.end();
    // A node is allowed to exit when its disk rejects a write.
    if (this.disk.failure !== undefined) return;
    observer.crashed(this.output.fatal, this.output.tail);
    if (wasUp) this.#events.exited(this, code);
  }
}

export const clusterToken = 'simulated';

/** Checks the name, because `instanceof` fails for the engine's errors in Jest's VM context. */
function isNamed(error: unknown, name: string): error is Error {
  return (error as Error | undefined)?.name === name;
}

/** @param fatal Go's report of a fatal error */
function limitBehind(error: unknown, fatal = ''): LimitExceeded | undefined {
  if (error instanceof LimitExceeded) return error;
  if (isNamed(error, 'RangeError') && error.message.includes('call stack'))
    return new LimitExceeded(
      'memory',
      'nested more calls than the simulator has room for, as in an endless recursion',
    );
  return /^fatal error: .*out of memory/.test(fatal) ? outOfMemory() : undefined;
}
