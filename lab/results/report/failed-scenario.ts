import { scenarioAt } from '../../check/facts/scenarios.ts';
import type { Judgement } from '../../check/verdict.ts';
import { isEpisode, lineText } from '../../formats/plan/scenario/planned-scenario.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { countOf } from '../../support/count-of.ts';
import { reproducingScenario, type RunInfo, type SavedScenario } from './run-info.ts';
import type { Story } from '../../explain/story/story.ts';
import type { Text } from '../../explain/story/text.ts';
import { isShrunkText } from '../../formats/plan/scenario/shrunk.ts';

/** The name of the shrunk scenario's file in the folder of its run. */
export const failedScenarioFile = 'failed.scenario';
const failedScenarioName = 'failed';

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

/** Says where the failure showed, whether the story's faults are its cause, and how reliable its reproducer is. */
export function describeScenario(story: Story, judgement: Judgement, info: RunInfo): string {
  const scenario = reproducingScenario(info);
  const hasFaults = story.steps.some(({ isFault }) => isFault);
  const origin = story.isShrunk ? [] : [describePlace(judgement), hasFaults ? unshrunkCaveat.en : ''];
  return [...origin, scenario === undefined ? '' : describeReproducer(scenario)]
    .filter((sentence) => sentence !== '')
    .join(' ');
}

function describePlace(judgement: Judgement): string {
  const failed = failedScenario(judgement);
  // Only a handwritten scenario has a name and lines that its reader can look up.
  if (failed === undefined || failed.scenario.name === failedScenarioName || isEpisode(failed.scenario))
    return '';
  const { scenario, line } = failed;
  return line === undefined
    ? `This showed after the scenario ${scenario.name}.`
    : `This showed in the scenario ${scenario.name}, at "${lineText(scenario, line)}".`;
}

export function describeReproducer({
  text,
  runs,
  failures,
  isMinimal,
  hasEnoughCopies,
}: SavedScenario): string {
  const lines = countOf(lengthOf(text), 'line');
  if (runs === 0) return `The reproducer has all faults of this run, in ${lines}.`;
  const has = `The reproducer has ${lines}${isShrunkText(text) && isMinimal === false ? ' (some may be needless)' : ''}`;
  if (failures === 0)
    return `${has}. It did not fail again in ${countOf(runs, 'run')}, so its pass proves little.`;
  if (runs === 1 && !/^copies /m.test(text)) return `${has}, and failed again.`;
  const rate = `${has}, and failed in ${failures} of ${countOf(runs, 'run')}`;
  if (hasEnoughCopies === undefined) return `${rate}.`;
  return hasEnoughCopies
    ? `${rate}, so its copies catch the bug in 99% of replays.`
    : `${rate}, which is too few for its pass to prove much.`;
}

/** Counts the settings and the actions of a shrunk scenario. */
export function lengthOf(text: string): number {
  return text.split('\n').filter((line) => /^(?!shrunk\b)\w/.test(line)).length;
}
