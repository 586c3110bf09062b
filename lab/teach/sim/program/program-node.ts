/** A node that runs a student's Raft in virtual time. It can be killed, paused and restarted. */
import { crc32 } from 'node:zlib';
import { forkSeed } from '@raft-lab/workloads';
import type { EndpointRequest } from '../../../adapters/endpoint.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { isGuest } from '../guest/guest.ts';
import type { ScheduledEvent } from '../../../sim/world/event-queue.ts';
import type { InputOrder } from '../../../sim/world/input-queue.ts';
import type { HttpReply } from '../../../sim/world/sim-endpoint.ts';
import type { ProcessState } from '../../../sim/world/world-event.ts';
import type { ProgramContext } from '../../../sim/incarnation/program-context.ts';
import type { ExceededLimit, SourceLine, SourceStack } from '../../../formats/recording/program-run.ts';
import { GoIncarnation } from '../go/go-incarnation.ts';
import { GuestIncarnation } from '../guest/guest-incarnation.ts';
import type { Incarnation, IncarnationHost, NodeInput } from '../../../sim/incarnation/incarnation.ts';
import { LimitExceeded } from '../../../sim/incarnation/limits.ts';
import { MemoryDisk } from '../../../sim/incarnation/memory-disk.ts';
import { OutputCollector } from '../../../sim/incarnation/node-output.ts';
import { ProgramExit } from '../../../sim/incarnation/program-exit.ts';
import { IncarnationRecorder } from '../../../sim/incarnation/recorder.ts';
import { nameOf } from '../../../explain/marks/source-lines.ts';
import { readStacks } from '../go/go-stacks.ts';
import type { SimulatedProgram } from './simulated-program.ts';
import type { ClockedProcess } from '../../../sim/clocked/clocked-process.ts';

export interface NodeEvents {
  /** The node sent a line to a peer. `stack` is set if stacks are recorded. */
  send(node: ProgramNode, to: NodeId | undefined, line: Buffer, stack: SourceStack | undefined): void;
  /** The node exited by itself after it had started. */
  exited?(node: ProgramNode, code: number): void;
  exceeded(limit: ExceededLimit): void;
}

/** Thrown through the node's code if it is killed in the middle of a step. */
class Killed extends Error {}

/** A request that the node is handling. Only one of the functions is called. */
interface OpenRequest {
  readonly respond?: (response: Buffer | undefined) => void;
  readonly reply?: (reply: HttpReply) => void;
}

export class ProgramNode implements ClockedProcess {
  readonly id: NodeId;
  readonly disk = new MemoryDisk();
  readonly output: OutputCollector;
  /** If set, it is called after each flush and each message to a peer, and may call `end`. */
  onEffect: (() => void) | undefined;
  /** Applies to a guest, from its next start. Go's scheduler orders the inputs of course code. */
  inputOrder: InputOrder | undefined;
  readonly #program: SimulatedProgram;
  readonly #context: ProgramContext;
  readonly #events: NodeEvents;
  readonly #recorder: IncarnationRecorder | undefined;
  #state: ProcessState = 'down';
  #starts = 0;
  #incarnation: Incarnation | undefined;
  #timer: ScheduledEvent | undefined;
  /** The steps that were deferred while the node was paused. */
  #deferred: (() => void)[] = [];
  #onStarted: (isReady: boolean) => void = () => undefined;
  readonly #open = new Map<number, OpenRequest>();
  #lastId = 0;

  constructor(id: NodeId, program: SimulatedProgram, context: ProgramContext, events: NodeEvents) {
    this.id = id;
    this.#program = program;
    this.#context = context;
    this.#events = events;
    const nowNs = (): number => context.time.nowNs();
    this.#recorder =
      context.recordsStacks === true
        ? new IncarnationRecorder(id, nowNs, context.observed.events)
        : undefined;
    this.output = new OutputCollector(id, nowNs, (text) => {
      this.#recorder?.print(text);
      context.watch?.({ kind: 'printed', node: id, text });
    });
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

  start(onStarted: (isReady: boolean) => void): void {
    const program = this.#program;
    this.#starts += 1;
    this.#enter('starting');
    this.#onStarted = onStarted;
    [this.disk.stalledUntilNs, this.disk.failure] = [0, undefined];
    this.output.startIncarnation(this.#starts);
    const host = this.#host();
    this.#incarnation = isGuest(program)
      ? new GuestIncarnation(program, host, this.inputOrder)
      : new GoIncarnation(program, host);
    this.#step(this.#starts, { kind: 'timer' });
  }

  end(): void {
    this.#incarnation?.end();
    if (this.#state !== 'down') this.#recorder?.interrupt('stop');
    const wasStarting = this.#state === 'starting';
    this.#enter('down');
    [this.#incarnation, this.#deferred, this.onEffect] = [undefined, [], undefined];
    this.#cancelTimer();
    for (const { respond, reply } of this.#open.values()) {
      respond?.(undefined);
      reply?.('closed');
    }
    this.#open.clear();
    if (wasStarting) this.#onStarted(false);
  }

  pause(): void {
    this.#recorder?.interrupt('pause');
    this.#enter('paused');
  }

  resume(): void {
    this.#recorder?.interrupt('resume');
    this.#enter('up');
    for (const step of this.#deferred.splice(0)) this.#context.time.after(0, step);
  }

  endStalls(): void {
    this.#step(this.#starts, { kind: 'timer', endsStalls: true });
  }

  handle(line: Uint8Array, respond: (response: Buffer | undefined) => void): void {
    this.#open.set(++this.#lastId, { respond });
    this.#step(this.#starts, { kind: 'request', id: this.#lastId, line });
  }

  complete(start: number, id: number, peer: NodeId, line?: Uint8Array): void {
    this.#step(start, { kind: 'response', id, peer, line });
  }

  serve(request: EndpointRequest, reply: (reply: HttpReply) => void): void {
    this.#open.set(++this.#lastId, { reply });
    this.#step(this.#starts, { kind: 'client', id: this.#lastId, request });
  }

  /** Returns the stacks of all goroutines, as Go prints them. */
  dumpStacks(): string {
    let dump = '';
    this.#run((incarnation) => (dump = incarnation.dumpStacks()));
    return dump;
  }

  waitingLine(): SourceLine | undefined {
    if (isGuest(this.#program)) return undefined;
    return readStacks(this.dumpStacks(), this.#program).find(
      ({ createdAt, frames }) => createdAt === undefined && frames.length > 0,
    )?.frames[0];
  }

  findDeadlocks(sinceNs: number): void {
    if (this.#state !== 'paused') this.#run((incarnation) => incarnation.findDeadlocks(sinceNs));
  }

  #enter(state: ProcessState): void {
    this.#state = state;
    this.#context.watch?.({ kind: 'state', node: this.id, state });
  }

  #host(): IncarnationHost {
    const { id, disk, output } = this;
    const context = this.#context;
    const take = (request: number): OpenRequest | undefined => {
      const open = this.#open.get(request);
      this.#open.delete(request);
      return open;
    };
    return {
      ...{ id, disk, output, context },
      recorder: this.#recorder,
      number: this.#starts,
      seed: forkSeed(context.seed, `${id} ${this.#starts}`),
      ready: () => {
        this.#enter('up');
        this.#onStarted(true);
      },
      send: (to, line, stack) => {
        context.usage.addRequest(line.length);
        this.#events.send(this, to, line, stack);
        this.#hadEffect();
      },
      respond: (request, line) => {
        take(request)?.respond?.(line);
        this.#hadEffect();
      },
      reply: (request, reply) => take(request)?.reply?.(reply),
      flushed: (data) => {
        context.observed.digest.text(`${id} ${crc32(data)}`);
        this.#hadEffect();
      },
    };
  }

  #step(start: number, input: NodeInput): void {
    if (start !== this.#starts) return;
    if (this.#state === 'paused') {
      this.#deferred.push(() => this.#step(start, input));
      return;
    }
    const { time } = this.#context;
    this.#run((incarnation) => {
      incarnation.step(input);
      const { wakeNs } = incarnation;
      if (this.#timer?.atNs === wakeNs && this.#timer.run !== null) return;
      this.#cancelTimer();
      if (wakeNs < Infinity)
        this.#timer = time.after(wakeNs - time.nowNs(), () => this.#step(start, { kind: 'timer' }));
    });
  }

  #cancelTimer(): void {
    if (this.#timer !== undefined) this.#timer.run = null;
  }

  #hadEffect(): void {
    this.onEffect?.();
    if (this.#state === 'down') throw new Killed();
  }

  /** Runs the node's code unless the node is down, and handles the ways in which that code can end. */
  #run(work: (incarnation: Incarnation) => void): void {
    const incarnation = this.#incarnation;
    if (incarnation === undefined) return;
    try {
      work(incarnation);
    } catch (error) {
      if (error instanceof ProgramExit) this.#exit(incarnation, error.code);
      else if (error instanceof LimitExceeded) {
        const at = incarnation.lastLine(error.kind);
        // The error for a guest shows the line separately.
        const where = at === undefined || isGuest(this.#program) ? '' : `; it was busy at ${nameOf(at)}`;
        const [atNs, message] = [this.#context.time.nowNs(), `${this.id} ${error.message}${where}.`];
        this.#events.exceeded({ node: this.id, atNs, kind: error.kind, message, at });
      } else if (!(error instanceof Killed)) throw error;
    }
  }

  #exit(incarnation: Incarnation, code: number): void {
    const wasUp = this.isUp;
    this.end();
    // A node is allowed to exit when its disk rejects a write.
    if (this.disk.failure !== undefined) return;
    incarnation.crashed();
    if (wasUp) this.#events.exited?.(this, code);
  }
}
