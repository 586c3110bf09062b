/** A story as text, for the terminal and for logs. */
import type { Story } from './story.ts';
import { timeOf, type Language, type Text } from './text.ts';

const heads = {
  did: { en: (node: string) => `What your ${node} did`, zh: (node: string) => `你的 ${node} 做了什么` },
  seen: { en: 'What was seen', zh: '看到了什么' },
  does: { en: 'What Raft does', zh: 'Raft 的做法' },
} as const;

/** The mistake beside the right way, each with its heading. */
export function sidesOf({ node, did, seen, does }: Story): readonly (readonly [heading: Text, says: Text])[] {
  const { en, zh } = heads.did;
  return [
    did === undefined || node === undefined ? [heads.seen, seen] : [{ en: en(node), zh: zh(node) }, did],
    ...(does === undefined ? [] : [[heads.does, does] as const]),
  ];
}

/** The headline, a line for each step, and the sentences beside them with their headings. */
export function storyLines(story: Story, language: Language) {
  const { headline, steps } = story;
  const times = steps.map(({ atNs }) => timeOf(atNs));
  const width = Math.max(...times.map((time) => time.length));
  return {
    headline: headline[language],
    steps: steps.flatMap(({ says, printed }, at) => [
      `${at + 1}  ${(times[at] ?? '').padStart(width)}  ${says[language]}`,
      ...(printed?.lines ?? []).map((line) => `${' '.repeat(width + 5)}${printed?.node} printed: ${line}`),
    ]),
    beside: sidesOf(story).map(([heading, says]) => [heading[language], says[language]] as const),
  };
}

/** The story without the sentence of its evidence, in lines of any length. */
export function storyText(story: Story): string[] {
  const { headline, steps, beside } = storyLines(story, 'en');
  return [
    headline,
    '',
    ...steps,
    '',
    ...beside.slice(story.did === undefined ? 1 : 0).map(([heading, says]) => `${heading}: ${says}`),
    '',
  ];
}
