import { scenarioAt } from '../../check/facts/scenarios.ts';
import type { Judgement } from '../../check/verdict.ts';
import { lineText } from '../../formats/plan/scenario/planned-scenario.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import type { RunInfo, ShrunkScenario } from './run-info.ts';
import type { Story } from '../../explain/story/story.ts';
import type { Text } from '../../explain/story/text.ts';
import { isShrunkText } from '../../formats/plan/scenario/shrunk.ts';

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

/** The folder, within that of a failed run, with a run of its shrunk scenario. */
export const shrunkRunFolder = 'shrunk';

export const unshrunkCaveat: Text = {
  en: 'The faults above were active, but may not be the cause.',
  zh: '上面的故障当时处于生效状态，但未必是原因。',
};

/** Says what the story's faults are: a shrunk scenario, or merely those that were active. */
export function describeScenario(
  story: Story,
  judgement: Judgement,
  { shrunkScenario: shrunk }: RunInfo,
): string {
  if (story.isShrunk) return shrunk === undefined ? '' : describeShrunk(shrunk);
  const origin = [describePlace(judgement), shrunk && describeShrunk(shrunk)]
    .filter((text) => text !== undefined)
    .join('; ');
  return story.steps.some(({ isFault }) => isFault)
    ? `${origin || 'not shrunk'}. ${unshrunkCaveat.en}`
    : origin;
}

function describePlace(judgement: Judgement): string | undefined {
  const failed = failedScenario(judgement);
  if (failed === undefined) return undefined;
  const { scenario, line } = failed;
  return line === undefined ? `after ${scenario.name}` : `${scenario.name}, at "${lineText(scenario, line)}"`;
}

export function describeShrunk(shrunk: ShrunkScenario): string {
  if ('reason' in shrunk) return `no shrunk scenario: ${shrunk.reason}`;
  const { text, runs, failures, isMinimal } = shrunk;
  if (runs === 0) return `saved as ${lengthOf(text)} lines, without shrinking`;
  const often =
    runs === 1 && !/^copies /m.test(text)
      ? 'again'
      : `in ${2 * failures < runs ? 'only ' : ''}${failures} of ${runs} runs`;
  if (!isShrunkText(text)) return `saved as ${lengthOf(text)} lines, which failed ${often}`;
  return `shrunk to ${lengthOf(text)} lines${isMinimal === false ? ' (some may be needless)' : ''}, which failed ${often}`;
}

/** Counts the settings and the actions of a shrunk scenario. */
export function lengthOf(text: string): number {
  return text.split('\n').filter((line) => /^(?!shrunk\b)\w/.test(line)).length;
}
