import { isTriggered, runsAlone, type Step } from '../../formats/plan/plan.ts';
import { playableScenarios } from '../../formats/plan/scenario/plan-scenarios.ts';
import type { NemesisRunner } from '../nemesis-runner.ts';
import type { RunContext } from '../run-context.ts';
import { playSteps } from './plan-round.ts';
import { StepPacing } from './step-pacing.ts';

/** Begins the steps that have a fixed time, the rounds of steps, and the scenarios between them. */
export class TimedSteps {
  readonly nemesis: NemesisRunner;
  readonly context: RunContext;
  readonly pacing: StepPacing;

  constructor(nemesis: NemesisRunner) {
    this.nemesis = nemesis;
    this.context = nemesis.context;
    this.pacing = new StepPacing(nemesis);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { nemesis } = this;
    const { plan } = this.context;
    let beganNs = this.#startAt(0);
    const running: Promise<void>[] = [];
    /** Waits for all earlier steps. However long the work takes, the schedule then continues from `resumeAtMs`. */
    const runAlone = async (resumeAtMs: number, work: () => Promise<void>): Promise<void> => {
      await nemesis.awaitAll(running.splice(0));
      await work();
      beganNs = this.#startAt(resumeAtMs);
    };
    const rounds = Map.groupBy(plan.schedule, ({ round }) => round);
    const timed = plan.schedule.filter((each): boolean => !isTriggered(each));
    const ids = new Set<string | undefined>(timed.map(({ id }) => id));
    const scenariosBefore = Map.groupBy(playableScenarios(plan), ({ before }) =>
      ids.has(before) ? before : undefined,
    );
    for (const step of timed) {
      const scenarios = scenariosBefore.get(step.id);
      if (scenarios !== undefined) await runAlone(step.afterMs, () => nemesis.runScenarios(scenarios, false));
      if (step.round !== undefined) {
        const steps = rounds.get(step.round) ?? [];
        const endMs = Math.max(...steps.map(({ afterMs, forMs }) => afterMs + forMs));
        if (step === steps[0])
          await runAlone(endMs, () => nemesis.rounds.runCustom((tools) => playSteps(tools, steps)));
      } else if (runsAlone(step.fault))
        await runAlone(step.afterMs, () => this.#runStep(step, beganNs, signal));
      else running.push(this.#runStep(step, beganNs, signal));
    }
    await nemesis.awaitAll(running);
    await nemesis.runScenarios(scenariosBefore.get(undefined) ?? [], true);
  }

  /** Executes one more step, after the schedule has ended. */
  runNow(step: Omit<Step, 'afterMs'>): Promise<void> {
    const { clock, signal } = this.context;
    return this.#runStep({ ...step, afterMs: 0 }, clock.nowNs(), signal);
  }

  /** Returns when a schedule that had never waited would have begun. */
  #startAt(positionMs: number): number {
    const beganNs = this.context.clock.nowNs() - positionMs * 1e6;
    this.pacing.startSchedule(beganNs);
    return beganNs;
  }

  /** Executes a step once it is due, which is `step.afterMs` after `beganNs` unless the schedule has waited. */
  async #runStep(step: Step, beganNs: number, signal: AbortSignal): Promise<void> {
    const { context, pacing } = this;
    await pacing.untilDue(step.afterMs, beganNs, signal);
    using _due = pacing.markDue(step);
    if (step.when !== undefined) await this.#untilCondition(step.when, signal);
    // Plans request a change shortly after a partition begins. The checks need that partition to be in effect.
    if (step.fault.kind === 'membership' && !context.isSimulated) await pacing.untilLinksChanged();
    const leftMs = context.plan.durationMs - (context.clock.nowNs() - beganNs) / 1e6;
    await this.nemesis.inject(step, signal, { leftMs });
  }

  #untilCondition({ condition, withinMs }: NonNullable<Step['when']>, signal: AbortSignal): Promise<void> {
    const { observer, configurations } = this.context;
    const holds = {
      leader: () => observer.leader !== null,
      'two-leaders': () => observer.leaders.length > 1,
      change: () => configurations.possible.length > 1,
    }[condition];
    return this.context.until(holds, withinMs, signal);
  }
}
