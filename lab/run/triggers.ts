/** Decides when triggered steps begin and end, and at which nodes. `NemesisRunner` injects their faults. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import type { NodeId, ProtocolEvent } from '../formats/history/history.ts';
import { isTriggered, type EventName, type Step } from '../formats/plan/plan.ts';
import type { ResolvedFault, View } from './nemesis/nemesis.ts';
import { ProtocolEvents } from './protocol-events.ts';
import type { RunContext } from './run-context.ts';

/** Why a triggered step begins now. */
export interface Trigger {
  /** Undefined if the step's time ran out, or if it waited for no event. */
  readonly event: ProtocolEvent | undefined;
  /** What the messages add to the statuses, which can be a poll behind. */
  readonly view: Pick<View, 'event' | 'leader'>;
}

/** Injects a step's fault, and resolves when it is healed. The signal heals it at once. */
type RunStep = (step: Step, trigger: Trigger, signal: AbortSignal) => Promise<void>;

interface Waiter {
  readonly names: readonly EventName[];
  readonly nodes: readonly NodeId[] | undefined;
  readonly wake: (event: ProtocolEvent) => void;
}

export class Triggers {
  readonly #context: RunContext;
  readonly #events = new ProtocolEvents();
  readonly #waiters = new Set<Waiter>();

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Runs the plan's triggered steps, each after the previous one has begun. Resolves when all are healed. */
  async run(runStep: RunStep, signal: AbortSignal): Promise<void> {
    const { plan, clock, cluster } = this.#context;
    const steps = plan.schedule.filter(isTriggered);
    const endNs = clock.nowNs() + plan.durationMs * 1e6;
    await cluster.links.onMessage?.((line) => this.#wake(this.#events.see(line)));
    const active: Promise<void>[] = [];
    let healing = new AbortController();
    let ends: View['event'];
    for (const step of steps) {
      const { events = [], withinMs, heals } = step.on;
      const isQuiet = (step.fault.kind as string) === 'quiet';
      if (clock.nowNs() >= endNs && !(isQuiet && step === steps.at(-1))) continue;
      const event = await this.#next(events, undefined, withinMs, signal);
      if (heals === true || isQuiet) {
        healing.abort('healed');
        healing = new AbortController();
      }
      if (isQuiet) await Promise.all(active.splice(0));
      if (signal.aborted) break;
      ends = event ?? (events.length === 0 ? ends : undefined) ?? this.#defaultEnds(step);
      const trigger = { event, view: { event: ends, leader: this.#leader() } };
      const running = runStep(step, trigger, AbortSignal.any([signal, healing.signal])).catch(
        (error: unknown) => this.#context.fail(error),
      );
      if (isQuiet) await running;
      else active.push(running);
    }
    await Promise.all(active);
  }

  /** Waits until an active fault is due to end. A `message` fault ends only at an event of a receiver. */
  async untilEnd(
    { until = [], forMs }: Step,
    { fault, rules }: ResolvedFault,
    signal: AbortSignal,
  ): Promise<void> {
    const nodes = fault.kind === 'message' ? rules.map(({ flow }) => flow.to) : undefined;
    await this.#next(until, nodes, forMs, signal);
  }

  /** Resolves with the next of these events, or without one after `withinMs`. */
  async #next(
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
    const { keeper, observer } = this.#context;
    return keeper.running.find((node) => node === this.#events.leader) ?? observer.leader;
  }

  /** Without an event, the leader and a random peer take the places of its nodes. */
  #defaultEnds({ id }: Step): View['event'] {
    const { keeper, plan } = this.#context;
    const order = seededRandom(forkSeed(plan.seed, `ends-${id}`)).sample(keeper.started, plan.nodes.length);
    const node = this.#leader() ?? order[0];
    const peer = order.find((other) => other !== node);
    return node === undefined ? undefined : { node, peer: peer ?? node };
  }
}
