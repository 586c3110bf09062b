import { scenarioAt } from '../../check/facts/scenarios.ts';
import type { Judgement } from '../../check/verdict.ts';
import { lineText } from '../../formats/plan/scenario/planned-scenario.ts';
import { buildStory } from '../story/build-story.ts';
import type { Row } from './failure-screen.ts';
import type { RunInfo, ShrunkScenario } from './run-info.ts';

/** The name of the shrunk scenario's file in the folder of its run. */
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

/** Says where the failure showed, what it was shrunk to, and how to run that. */
export function scenarioRows(judgement: Judgement, { shrunkScenario: shrunk }: RunInfo): Row[] {
  const rows: Row[] = [
    [
      'scenario',
      [describePlace(judgement) ?? [], shrunk === undefined ? [] : describeShrunk(shrunk)].flat().join('; '),
    ],
    ['shrunk', shrunk !== undefined && 'text' in shrunk ? (shrunk.replay ?? '') : ''],
  ];
  return rows.filter(([, text]) => text !== '');
}

function describePlace(judgement: Judgement): string | undefined {
  const failed = failedScenario(judgement);
  if (failed === undefined) return undefined;
  const { scenario, line } = failed;
  return line === undefined ? `after ${scenario.name}` : `${scenario.name}, at "${lineText(scenario, line)}"`;
}

export function describeShrunk(shrunk: ShrunkScenario): string {
  if ('reason' in shrunk) return `no shrunk scenario: ${shrunk.reason}`;
  const { text, runs, failures } = shrunk;
  if (runs === 0) return `saved as ${lengthOf(text)} lines, without shrinking`;
  const often =
    runs === 1 && !/^copies /m.test(text)
      ? 'again'
      : `in ${failures < runs ? 'only ' : ''}${failures} of ${runs} runs`;
  return `shrunk to ${lengthOf(text)} lines, which failed ${often}`;
}

/** Counts the settings and the actions of a shrunk scenario. */
export function lengthOf(text: string): number {
  return text.split('\n').filter((line) => /^\w/.test(line)).length;
}
