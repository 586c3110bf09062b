import { unmetRequirements } from '../../check/properties/coverage.ts';
import { faultsOf, type PlayableScenario } from '../../formats/plan/scenario/plan-scenarios.ts';
import { attemptsPerKind } from '../../formats/plan/scenario/planned-scenario.ts';
import type { RunContext } from '../run-context.ts';

/**
 * After this multiple of a default plan's duration, only the scenarios of the core begin. Scenarios wait for the
 * cluster, so most runs overrun their plan. This bounds a slow cluster's run at the cost of the seed's own
 * scenarios.
 */
const overtimeFactor = 1.7;

/** Decides for which of a plan's scenarios there is time. They wait for the cluster, so no plan can know that. */
export class TimeBudget {
  readonly #context: RunContext;
  /** How long the scenarios with `fillsTime` have taken. */
  #filledMs = 0;
  /** The unmet coverage requirements, if they were computed since the latest scenario. */
  #unmet: readonly string[] | undefined;
  /** Has a requirement once for each scenario that ran late for its sake. */
  readonly #attempts: string[] = [];

  constructor(context: RunContext) {
    this.#context = context;
  }

  admits(scenario: PlayableScenario): boolean {
    const { plan, recorder } = this.#context;
    if (scenario.fillsTime === true) {
      const next = plan.schedule.find(({ id }) => id === scenario.before);
      return (
        this.#filledMs < (scenario.untilMs ?? next?.afterMs ?? plan.durationMs) || this.#admitsLate(scenario)
      );
    }
    const isChosenBySeed = scenario.isCore !== true && plan.scenarios?.some(({ isCore }) => isCore) === true;
    return !isChosenBySeed || recorder.timeNs() <= overtimeFactor * plan.durationMs * 1e6;
  }

  charge({ fillsTime }: PlayableScenario, ms: number): void {
    if (fillsTime === true) this.#filledMs += ms;
    this.#unmet = undefined;
  }

  #admitsLate(scenario: PlayableScenario): boolean {
    const { plan, recorder } = this.#context;
    // A run whose history no longer fits in memory has had time for every kind.
    if (plan.coverage.length === 0 || !recorder.hasAll) return false;
    this.#unmet ??= unmetRequirements({ plan, history: recorder.events });
    const need = this.#unmet.find(
      (name) =>
        faultsOf(scenario).some(({ kind }) => name === `fault:${kind}`) &&
        this.#attempts.filter((each) => each === name).length < attemptsPerKind,
    );
    if (need !== undefined) this.#attempts.push(need);
    return need !== undefined;
  }
}
