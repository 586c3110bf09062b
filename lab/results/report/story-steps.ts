/** Turns the story of a failed run into the steps of its screen. */
import { excerptLines, logTimeOf, type SourceStory } from '../../explain/story/source-story.ts';
import type { Story, StoryStep } from '../../explain/story/story.ts';
import { timeOf, type Language } from '../../explain/story/text.ts';
import type { ScreenStep } from './failure-screen.ts';

export function storySteps({ steps }: Story, language: Language): ScreenStep[] {
  return steps.map((step) => screenStep(step, timeOf(step.atNs), language));
}

function screenStep(
  { sentence, isKey, printed, isFault, isInstall }: StoryStep,
  label: string,
  language: Language,
): ScreenStep {
  const waits = printed?.isEvidence === true ? printed.lines : [];
  return {
    label,
    text: sentence[language],
    isKey,
    ...((isFault ?? isInstall) === true && { isSetup: true }),
    quote: () => waits,
  };
}

/** Merges the steps of the story with the steps in the student's source, in order of time. */
export function sourceSteps(story: Story, source: SourceStory, language: Language): ScreenStep[] {
  const failures = source.steps.filter(({ kind }) => kind === 'failure');
  // If the evidence points to a line, the source steps show the failure itself.
  const events = story.steps
    .filter(({ atNs }) => !failures.some((failure) => failure.atNs === atNs))
    .map((step) => ({
      ...screenStep(step, logTimeOf(step.atNs), language),
      ...(failures.length > 0 && { quote: () => [] }),
      atNs: step.atNs,
    }));
  const lines = source.steps.map((step) => ({
    label: logTimeOf(step.atNs),
    text: step.sentence,
    isKey: true,
    quote: (radius: number) => excerptLines(step, radius),
    atNs: step.atNs,
  }));
  return [...events, ...lines].toSorted((a, b) => a.atNs - b.atNs);
}
