/** Formats the step-by-step explanation of a failure as plain text, for the messages of failed tests. */
import type { Story } from './story.ts';
import { timeOf, type Language, type Text } from './text.ts';

const heads = {
  faultyBehaviour: {
    en: (node: string) => `What your ${node} did`,
    zh: (node: string) => `你的 ${node} 做了什么`,
  },
  symptom: { en: 'What was observed', zh: '观察到的现象' },
  expected: { en: 'What was expected', zh: '预期的行为' },
  correctBehaviour: { en: 'What Raft does', zh: 'Raft 的做法' },
} as const;

/**
 * Returns paragraphs with headings: what the faulty node did and what a correct node does, if a violation is proven.
 * Otherwise, they say what was observed and what was expected.
 */
export function sidesOf({
  node,
  faultyBehaviour,
  symptom,
  expected,
  correctBehaviour,
}: Story): readonly (readonly [heading: Text, sentence: Text])[] {
  const { en, zh } = heads.faultyBehaviour;
  return [
    faultyBehaviour === undefined || node === undefined
      ? [heads.symptom, symptom]
      : [{ en: en(node), zh: zh(node) }, faultyBehaviour],
    ...(expected === undefined || correctBehaviour !== undefined
      ? []
      : [[heads.expected, expected] as const]),
    ...(correctBehaviour === undefined ? [] : [[heads.correctBehaviour, correctBehaviour] as const]),
  ];
}

/** Returns the headline, the lines of the steps, and the explanations that follow the steps. */
export function storyLines(story: Story, language: Language) {
  const { headline, steps } = story;
  const times = steps.map(({ atNs }) => timeOf(atNs));
  const width = Math.max(...times.map((time) => time.length));
  return {
    headline: headline[language],
    steps: steps.flatMap(({ sentence, printed }, at) => [
      `${at + 1}  ${(times[at] ?? '').padStart(width)}  ${sentence[language]}`,
      ...(printed?.isEvidence === true ? printed.lines : []).map((line) => ' '.repeat(width + 5) + line),
    ]),
    explanations: sidesOf(story).map(
      ([heading, sentence]) => [heading[language], sentence[language]] as const,
    ),
  };
}

/**
 * Returns the explanation of a failure as English lines that are not wrapped. The summary of the evidence is
 * left out.
 */
export function storyText(story: Story): string[] {
  const { headline, steps, explanations } = storyLines(story, 'en');
  return [
    headline,
    '',
    ...steps,
    '',
    ...explanations
      .slice(story.faultyBehaviour === undefined ? 1 : 0)
      .map(([heading, sentence]) => `${heading}: ${sentence}`),
    '',
  ];
}
