import { scenarioAt } from '../../check/facts/scenarios.ts';
import type { Judgement } from '../../check/verdict.ts';
import { lineText } from '../../formats/plan/scenario/planned-scenario.ts';
import { buildStory } from '../story/build-story.ts';
import type { RunInfo } from './run-info.ts';

/** The name of the failed scenario's file in the folder of its run. */
export const failedScenarioFile = 'failed.scenario';

/** Returns the scenario during or after which the failure showed. Its cause may lie in an earlier one. */
export function failedScenario(judgement: Judgement): ReturnType<typeof scenarioAt> {
  const { facts } = judgement;
  const { scenarios = [] } = facts.plan;
  const steps = scenarios.length === 0 ? [] : (buildStory(judgement)?.steps ?? []);
  const { atNs } = steps.find(({ mark }) => mark !== undefined) ?? steps.at(-1) ?? {};
  if (atNs === undefined) return undefined;
  // What shows only in the final reads may come from any scenario.
  return scenarios.length > 1 && atNs >= (facts.phases.get('recover')?.fromNs ?? Infinity)
    ? undefined
    : scenarioAt(facts, atNs);
}

export function describeFailedScenario(judgement: Judgement, { directory }: RunInfo): string {
  const failed = failedScenario(judgement);
  if (failed === undefined) return '';
  const { scenario, line } = failed;
  const where =
    line === undefined ? `after ${scenario.name}` : `${scenario.name}, at "${lineText(scenario, line)}"`;
  return `${where}: ${directory}/${failedScenarioFile}`;
}
