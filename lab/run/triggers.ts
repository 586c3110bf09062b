/** Decides when triggered steps begin and end, and at which nodes. `NemesisRunner` injects their faults. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import type { NodeId } from '../formats/history/history.ts';
import {
  isTriggered,
  restartsNodes,
  type EventName,
  type Fault,
  type ProtocolEvent,
  type Step,
} from '../formats/plan/plan.ts';
import type { ResolvedFault, NemesisView } from './nemesis/nemesis.ts';
import { ProtocolEvents } from './protocol-events.ts';
import type { RunContext } from './run-context.ts';

/** Why a triggered step begins now. */
export interface Trigger {
  /** Undefined if the step's time ran out, or if it waited for no event. */
  readonly event: ProtocolEvent | undefined;
  /** What the messages add to the statuses, which can be a poll behind. */
  readonly view: Pick<NemesisView, 'event' | 'leader'> & Partial<NemesisView>;
}

/** The methods of `NemesisRunner` that carry out a step. */
interface Injector {
  runTriggered(step: Step, trigger: Trigger, signal: AbortSignal): Promise<void>;
  quiet(step: Step, signal: AbortSignal, heal: () => Promise<void>): Promise<boolean>;
}

interface ActiveStep {
  readonly fault: Fault;
  readonly healing: AbortController;
  readonly over: Promise<void>;
}

/** Must exceed the usual start of a process. After it, the next steps go on without the node. */
const restartWaitMsMax = 3_000;

interface Waiter {
  readonly names: readonly EventName[];
  readonly nodes: readonly NodeId[] | undefined;
  readonly wake: (event: ProtocolEvent) => void;
}

/** Returns the fault as the history records it. The history names the target's nodes, but not those of `others`. */
export function withNamedOthers(fault: Fault, { event }: Trigger['view']): Fault {
  if (!('others' in fault) || event === undefined || fault.others?.startsWith('event:') !== true)
    return fault;
  return { ...fault, others: fault.others === 'event:node' ? event.node : event.peer };
}

export class Triggers {
  readonly #context: RunContext;
  readonly #events = new ProtocolEvents();
  readonly #waiters = new Set<Waiter>();
  readonly #active = new Set<ActiveStep>();
  #listening: Promise<void> | undefined;
  #seesMessages = false;
  /** The latest event of each name at each node. */
  readonly #latest = new Map<string, { readonly event: ProtocolEvent; readonly timeNs: number }>();

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Whether a message was captured since `listen`. */
  get seesMessages(): boolean {
    return this.#seesMessages;
  }

  listen(): Promise<void> | undefined {
    return (this.#listening ??= this.#context.cluster.links.onMessage?.((line) => {
      this.#seesMessages ||= 'call' in line;
      const events = this.#events.see(line);
      for (const event of events)
        this.#latest.set(`${event.name} ${event.node}`, { event, timeNs: line.time });
      return this.#wake(events);
    }));
  }

  /** Runs the plan's triggered steps, each after the previous one has begun. Resolves when all are healed. */
  async run(injector: Injector, signal: AbortSignal): Promise<void> {
    const { plan, clock, guarantees, isSimulated } = this.#context;
    const steps = plan.schedule.filter(isTriggered);
    const endNs = clock.nowNs() + plan.durationMs * 1e6;
    await this.listen();
    let ends: NemesisView['event'];
    for (const step of steps) {
      const { events = [], withinMs, heals } = step.on;
      const isQuiet = step.fault.kind === 'quiet';
      if (clock.nowNs() >= endNs && !(isQuiet && step === steps.at(-1))) continue;
      const event = await this.next(events, undefined, withinMs, signal);
      if (signal.aborted) break;
      // A quiet phase must know the voters, and a store may refuse overlapping changes. Reverting a change can
      // need every link.
      const needsVoters = isQuiet || (step.fault.kind === 'membership' && !guarantees.completesAdminRequests);
      if (needsVoters && [...this.#active].some(({ fault }) => fault.kind === 'membership'))
        await this.#heal();
      if (isQuiet) {
        // A store's node may need its peers to start, so it must be up before the phase cuts it off.
        if (!guarantees.startsAlone && [...this.#active].some(({ fault }) => restartsNodes(fault)))
          await this.#heal();
        if (await injector.quiet(step, signal, () => this.#heal())) continue;
        break;
      }
      if (heals === true) void this.#heal((fault) => fault.kind !== 'message');
      ends = event ?? (events.length === 0 ? ends : undefined) ?? this.defaultEnds(step);
      const trigger = { event, view: { event: ends, leader: this.#leader() } };
      const healing = new AbortController();
      const over = injector
        .runTriggered(step, trigger, AbortSignal.any([signal, healing.signal]))
        .catch((error: unknown) => this.#context.fail(error))
        .finally(() => this.#active.delete(active));
      const active: ActiveStep = { fault: step.fault, healing, over };
      this.#active.add(active);
      // A process starts so slowly that the next steps would find no target.
      if (!isSimulated && restartsNodes(step.fault) && step.forMs < plan.heartbeatMs)
        await this.#context.until(() => !this.#active.has(active), restartWaitMsMax, signal);
    }
    await Promise.all([...this.#active].map(({ over }) => over));
  }

  /** Ends the selected steps now, and resolves when their faults are healed. */
  async #heal(selects: (fault: Fault) => boolean = () => true): Promise<void> {
    const steps = [...this.#active].filter(({ fault }) => selects(fault));
    for (const { healing } of steps) healing.abort('healed');
    await Promise.all(steps.map(({ over }) => over));
  }

  /** Waits until an active fault is due to end. A `message` fault ends only at an event of a receiver. */
  async untilEnd(
    { until = [], forMs }: Step,
    { fault, rules }: ResolvedFault,
    signal: AbortSignal,
  ): Promise<void> {
    const nodes = fault.kind === 'message' ? rules.map(({ flow }) => flow.to) : undefined;
    await this.next(until, nodes, forMs, signal);
  }

  /** Returns an event of one of the nodes that came after `sinceNs`. */
  latest(name: EventName, nodes: readonly NodeId[], sinceNs: number): ProtocolEvent | undefined {
    return nodes
      .flatMap((node) => this.#latest.get(`${name} ${node}`) ?? [])
      .find(({ timeNs }) => timeNs > sinceNs)?.event;
  }

  /** Resolves with the next of these events, or without one after `withinMs`. */
  async next(
    names: Waiter['names'],
    nodes: Waiter['nodes'],
    withinMs: number,
    signal: AbortSignal,
  ): Promise<ProtocolEvent | undefined> {
    const woken = new AbortController();
    const waiter: Waiter = { names, nodes, wake: (event) => woken.abort(event) };
    this.#waiters.add(waiter);
    await this.#context.sleep(withinMs, AbortSignal.any([signal, woken.signal]));
    this.#waiters.delete(waiter);
    return woken.signal.reason as ProtocolEvent | undefined;
  }

  /** Returns whether a step was waiting for one of the events. */
  #wake(events: readonly ProtocolEvent[]): boolean {
    let wasAwaited = false;
    for (const event of events)
      for (const { names, nodes, wake } of this.#waiters) {
        if (!names.includes(event.name) || nodes?.includes(event.node) === false) continue;
        wake(event);
        wasAwaited = true;
      }
    return wasAwaited;
  }

  #leader(): NodeId | null {
    const { controller, observer } = this.#context;
    return controller.running.find((node) => node === this.#events.leader) ?? observer.leader;
  }

  /** Without an event, the leader and a random peer take the places of its nodes. */
  defaultEnds({ id }: Step): NemesisView['event'] {
    const { controller, plan } = this.#context;
    const order = seededRandom(forkSeed(plan.seed, `ends-${id}`)).sample(
      controller.started,
      plan.nodes.length,
    );
    const node = this.#leader() ?? order[0];
    const peer = order.find((other) => other !== node);
    return node === undefined ? undefined : { node, peer: peer ?? node };
  }
}
