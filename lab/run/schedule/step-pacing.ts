import type { Step } from '../../formats/plan/plan.ts';
import { leaderWithinMs } from '../fault-injector.ts';
import type { NemesisRunner } from '../nemesis-runner.ts';
import { viewOf } from '../nemesis-view.ts';
import type { ResolvedFault } from '../nemesis/nemesis.ts';
import { turnOf } from '../nemesis/pins.ts';
import type { ActiveStep, Pacing } from '../schedule-executor.ts';
import { StepClock } from './step-clock.ts';

/** Decides how long the fault of a step stays active. */
export class StepPacing extends StepClock implements Pacing {
  readonly #nemesis: NemesisRunner;
  /** The steps that add a spare node, from when they are due until they have finished. */
  readonly #additions = new Set<Step>();

  constructor(nemesis: NemesisRunner) {
    super(nemesis.context);
    this.#nemesis = nemesis;
  }

  /** Notes that the step is due, until the result is disposed. A partition of a spare waits for its addition. */
  markDue(step: Step): Disposable {
    if (step.fault.kind === 'membership' && step.fault.change === 'add') this.#additions.add(step);
    return { [Symbol.dispose]: () => void this.#additions.delete(step) };
  }

  hold(active: ActiveStep, usual: () => Promise<void>): Promise<void> {
    const { step, resolved } = active;
    const wait = (): Promise<void> => {
      if (step.anewEveryMs !== undefined) return this.#whileShifting(active, step.anewEveryMs);
      return step.until === undefined ? usual() : this.#untilEvent(active);
    };
    const mayAwaitAddition = !this.#nemesis.context.isSimulated && resolved.fault.kind === 'partition';
    return mayAwaitAddition ? wait().then(() => this.#untilAdded(active)) : wait();
  }

  async #untilAdded({ step, resolved, signal }: ActiveStep): Promise<void> {
    if (!this.#awaitsAddition(resolved)) return;
    await this.#nemesis.context.until(() => !this.#awaitsAddition(resolved), leaderWithinMs, signal);
    await this.sleep(step.forMs, signal);
  }

  /** A `message` fault ends only at an event of a receiver. */
  async #untilEvent({ step: { until = [], forMs }, resolved, signal }: ActiveStep): Promise<void> {
    const nodes = resolved.fault.kind === 'message' ? resolved.rules.map(({ flow }) => flow.to) : undefined;
    await this.#nemesis.triggers.next(until, nodes, forMs, signal);
  }

  /**
   * Moves a partition by choosing new sides every `everyMs`. The time spent changing the links counts neither
   * towards `everyMs` nor towards the step's duration.
   */
  async #whileShifting({ step, resolved, random, signal }: ActiveStep, everyMs: number): Promise<void> {
    const { context, injector } = this.#nemesis;
    await context.sleep(everyMs, signal);
    for (let turn = 2; turn <= step.forMs / everyMs && !signal.aborted; turn += 1) {
      const found = injector.targetOf(turnOf(step.id, turn), step.fault, random);
      if (found.kind === 'resolved')
        await injector.move({ ...resolved, nodes: found.nodes, rules: found.rules });
      await context.sleep(everyMs, signal);
    }
  }

  /**
   * Whether the partition isolates a spare node whose addition is due, but still waits for a leader or an earlier
   * change. Only its first addition can show a promotion without catching up, so the step cannot be repeated later.
   */
  #awaitsAddition({ fault, nodes }: ResolvedFault): boolean {
    if (fault.target !== 'spare' || this.#additions.size === 0) return false;
    const { spares } = viewOf(this.#nemesis.context, new Map());
    return nodes.every((node) => spares.includes(node));
  }
}
