/** A node of a simulated cluster. It runs one process after another, and can be killed, paused and restarted. */
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Place } from '../clocked/clocked-cluster.ts';
import type { ScheduledEvent } from '../world/event-queue.ts';
import type { HttpReply } from '../world/sim-endpoint.ts';
import type { ProcessState } from '../world/world-event.ts';
import { LimitExceeded } from './limits.ts';
import type { Goroutines, NodeHost, NodeInput, NodeNotice, NodeProcess } from './node-process.ts';
import { PeerCall, type Payload, type PeerMessage } from './peer-message.ts';
import type { PeerNetwork } from './peer-network.ts';
import { Killed, ProgramExit } from './program-exit.ts';
import type { ClusterContext, Machine, NodeHandle, SimProgram } from './sim-program.ts';

export class SimNode implements NodeHandle {
  readonly id: NodeId;
  readonly context: ClusterContext;
  readonly machine: Machine;
  holds: ((place: Place) => boolean) | undefined;
  readonly #network: PeerNetwork;
  #state: ProcessState = 'down';
  #starts = 0;
  #process: NodeProcess | undefined;
  #timer: ScheduledEvent | undefined;
  /** The work that was deferred while the node was paused, in order. */
  #deferred: (() => void)[] = [];
  #onStarted: (isReady: boolean) => void = () => undefined;
  /** The requests of peers and clients that have no response yet. */
  readonly #peerRequests = new Map<number, PeerMessage>();
  readonly #clientRequests = new Map<number, (reply: HttpReply) => void>();
  #lastId = 0;

  constructor(id: NodeId, context: ClusterContext, network: PeerNetwork, program: SimProgram) {
    this.id = id;
    this.context = context;
    this.#network = network;
    this.machine = program.install(this);
  }

  get state(): ProcessState {
    return this.#state;
  }

  get starts(): number {
    return this.#starts;
  }

  /** Whether connections to the node succeed. The kernel accepts them for a paused process too. */
  get isUp(): boolean {
    return this.#state === 'up' || this.#state === 'paused';
  }

  /** Calls `onStarted` once: when the node is ready, or when it ends before that. */
  start(onStarted: (isReady: boolean) => void = () => undefined): void {
    this.#starts += 1;
    this.#enter('starting');
    this.#onStarted = onStarted;
    this.machine.disk.repair();
    this.#process = this.machine.spawn(this.#host(this.#starts), this.#starts);
    this.#process.receive({ kind: 'start' });
  }

  /** Ends the node as SIGTERM does. */
  stop(): void {
    this.notify({ kind: 'signal', signal: 'stop' });
    this.end();
  }

  /** @param isPowerCut whether the machine loses power too, so that unflushed data can be lost */
  end(isPowerCut = false): void {
    if (this.isUp) this.context.counts.crashes += 1;
    this.release();
    this.machine.disk.crash(isPowerCut);
    this.#enter('down');
  }

  /** Ends the process and its open requests. Unlike `end`, this is no event of the run. */
  release(): void {
    const [process, state] = [this.#process, this.#state];
    [this.#state, this.#process, this.#deferred] = ['down', undefined, []];
    this.#cancelTimer();
    process?.end();
    this.#network.disconnect(this.id, this.#peerRequests.values());
    this.#peerRequests.clear();
    for (const reply of this.#clientRequests.values()) reply('closed');
    this.#clientRequests.clear();
    if (state === 'starting') this.#onStarted(false);
  }

  /** Does nothing unless the node is up. It may have just crashed. */
  pause(): void {
    if (this.#state !== 'up') return;
    this.#enter('paused');
    this.notify({ kind: 'signal', signal: 'pause' });
    this.context.counts.pauses += 1;
  }

  resume(): void {
    if (this.#state !== 'paused') return;
    this.#enter('up');
    this.notify({ kind: 'signal', signal: 'resume' });
    // Each is a separate event, so that its effects complete before the next one runs.
    for (const work of this.#deferred.splice(0)) this.context.time.after(0, work);
  }

  /** Takes a request or a one-way message. A response reaches the node through its call. */
  receive(message: PeerMessage): void {
    const id = ++this.#lastId;
    if (message.call !== undefined) this.#peerRequests.set(id, message);
    this.#process?.receive({ kind: 'request', id, peer: message.from, payload: message.payload });
  }

  /** Calls `reply` at most once. */
  serve(request: EndpointRequest, reply: (reply: HttpReply) => void): void {
    const id = ++this.#lastId;
    this.#clientRequests.set(id, reply);
    this.#process?.receive({ kind: 'client', id, request });
  }

  notify(notice: NodeNotice): void {
    this.#process?.receive(notice);
  }

  /** Does nothing unless the node's process has goroutines. */
  withGoroutines<Result>(use: (goroutines: Goroutines) => Result): Result | undefined {
    const goroutines = this.#process?.goroutines;
    return goroutines && this.#guard(() => use(goroutines));
  }

  /** In a paused node, no lock can be released. */
  findDeadlocks(sinceNs: number): void {
    if (this.#state !== 'paused') this.withGoroutines((goroutines) => goroutines.findDeadlocks(sinceNs));
  }

  #host(incarnation: number): NodeHost {
    return {
      run: (work) => this.#run(incarnation, work),
      wakeAt: (atNs) => this.#wakeAt(incarnation, atNs),
      ready: () => {
        this.#enter('up');
        if (incarnation > 1) this.context.counts.restarts += 1;
        this.#onStarted(true);
        this.#network.connect(this.id);
      },
      send: (to, payloads) => this.#send(incarnation, to, payloads),
      reply: (id, reply) => {
        const onReply = this.#clientRequests.get(id);
        this.#clientRequests.delete(id);
        onReply?.(reply);
      },
    };
  }

  #send(incarnation: number, to: NodeId, payloads: readonly Payload[]): boolean {
    const from = this.id;
    const messages: PeerMessage[] = [];
    for (const payload of payloads) {
      if (payload.re === undefined) {
        const onEnd = (response: Payload | undefined): void =>
          this.#input(incarnation, { kind: 'response', request: payload, peer: to, payload: response });
        const call = payload.line === undefined ? undefined : new PeerCall(onEnd);
        messages.push({ from, to, payload, call, isResponse: false });
        continue;
      }
      const call = this.#peerRequests.get(payload.re)?.call;
      if (this.#peerRequests.delete(payload.re)) messages.push({ from, to, payload, call, isResponse: true });
    }
    return this.#network.send(to, messages);
  }

  #input(incarnation: number, input: NodeInput): void {
    if (incarnation === this.#starts) this.#process?.receive(input);
  }

  #wakeAt(incarnation: number, atNs: number): void {
    if (this.#timer?.atNs === atNs && this.#timer.run !== null) return;
    this.#cancelTimer();
    const { time } = this.context;
    if (atNs < Infinity)
      this.#timer = time.after(atNs - time.nowNs(), () => this.#input(incarnation, { kind: 'timer' }));
  }

  #cancelTimer(): void {
    if (this.#timer !== undefined) this.#timer.run = null;
  }

  #enter(state: ProcessState): void {
    this.#state = state;
    this.context.emit({ kind: 'state', node: this.id, state });
  }

  #run(incarnation: number, work: () => void): void {
    if (incarnation !== this.#starts || this.#state === 'down') return;
    if (this.#state === 'paused') this.#deferred.push(() => this.#run(incarnation, work));
    else this.#guard(work);
  }

  /** Runs the node's code, and handles the ways in which that code can end. */
  #guard<Result>(work: () => Result): Result | undefined {
    const process = this.#process;
    try {
      return work();
    } catch (error) {
      if (error instanceof ProgramExit) this.#exit(process, error.code);
      else if (error instanceof LimitExceeded) this.#exceed(process, error);
      else if (!(error instanceof Killed)) throw error;
      return undefined;
    }
  }

  #exit(process: NodeProcess | undefined, code: number): void {
    const { id: node, isUp: wasUp, machine } = this;
    this.end();
    if (machine.disk.isFailing) return;
    process?.source?.recordCrash();
    if (wasUp) this.context.exited({ code, node, signal: null, output: machine.output.tail });
  }

  #exceed(process: NodeProcess | undefined, { kind, message: what }: LimitExceeded): void {
    const { id: node, context } = this;
    const { at, clause } = process?.source?.locateLimit(kind) ?? {};
    const message = `${node} ${what}${clause === undefined ? '' : `; ${clause}`}.`;
    context.exceeded({ node, atNs: context.time.nowNs(), kind, message, at });
  }
}
