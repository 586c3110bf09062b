/** Reads from the history whether each scenario of the plan reached its state. */
import type { ScenarioProgress } from '../../formats/history/history.ts';
import { quoteLine, type PlannedScenario } from '../../formats/plan/scenario/planned-scenario.ts';
import type { Run } from './facts.ts';

export interface ScenarioOutcome {
  readonly name: string;
  /** `unfinished` means that the run ended, or gave up, before the scenario did. */
  readonly outcome: Exclude<ScenarioProgress['stage'], 'runs'> | 'unfinished';
  readonly isCore: boolean;
  /** Why the state was not reached. */
  readonly reason?: string;
  /** The line that `reason` is about. */
  readonly at?: string;
}

export function scenarioOutcomes({ plan, history }: Run): ScenarioOutcome[] {
  const latest = new Map(history.flatMap(({ f, value }) => (f === 'scenario' ? [[value.name, value]] : [])));
  const due = (plan.scenarios ?? []).filter(
    ({ name, fillsTime }) => fillsTime !== true || latest.get(name)?.stage !== 'skipped',
  );
  const planned = due.map((scenario): ScenarioOutcome => {
    const { name, isCore = false } = scenario;
    const { stage = 'runs', line, reason } = latest.get(name) ?? {};
    if (stage === 'runs')
      return {
        name,
        isCore,
        outcome: 'unfinished',
        reason: 'the run ended first, or the cluster stalled too often',
      };
    return {
      name,
      isCore,
      outcome: stage,
      ...(reason !== undefined && { reason }),
      ...(line !== undefined && { at: quoteLine(scenario, line) }),
    };
  });
  const omitted = (plan.omittedScenarios ?? []).map((each): ScenarioOutcome => ({
    ...each,
    isCore: true,
    outcome: 'skipped',
  }));
  return [...planned, ...omitted];
}

export function describeOutcome({ name, at, reason }: ScenarioOutcome): string {
  return `${name}${at === undefined ? '' : `, ${at}`}: ${reason}`;
}

/** Returns the scenario that ran last by this time, and its line if it was still running. */
export function scenarioAt(
  { plan, history }: Run,
  atNs: number,
): { readonly scenario: PlannedScenario; readonly line: number | undefined } | undefined {
  const progress = history
    .filter((event) => event.f === 'scenario')
    .findLast(({ time, value }) => time <= atNs && value.stage !== 'skipped')?.value;
  const scenario = plan.scenarios?.find(({ name }) => name === progress?.name);
  return (
    scenario && {
      scenario,
      line: progress?.stage === 'reached' || progress?.stage === 'unconfirmed' ? undefined : progress?.line,
    }
  );
}
