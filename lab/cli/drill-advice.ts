import { styleText } from 'node:util';
import type { Item, Part } from '../grade/rubric/rubric.ts';
import type { ItemStatus } from '../grade/score/item-status.ts';

/**
 * Maximum number of evidence lines printed for a failed run. The rest can be read in the run's report. Checks
 * of `raft-lab doctor` have no report, so their evidence is printed in full.
 */
const runDetailsMax = 12;

/**
 * Advice on what to implement next, keyed by the name of the failed check. The advice replaces the rubric
 * item's description, because that description may also list things that already work.
 */
const nextSteps: Readonly<Record<string, string>> = {
  'one-leader':
    'Your nodes start. Next: elect one leader (see Raft §5.2, lab 1 of the course, and the playground’s first scenario).',
};

/** The course chapter for each part of the default rubric. */
const chapters: Readonly<Record<string, string>> = {
  contract: '1-election',
  election: '1-election',
  replication: '2-replication',
  persistence: '3-persistence',
  reads: '4-reads',
  'exactly-once': '5-retries-and-snapshots',
  snapshots: '5-retries-and-snapshots',
  membership: '6-membership',
};

/**
 * Returns the advice that `raft-lab drill` prints for a rubric item that did not pass: the missing behaviour,
 * the evidence, and a page to read.
 */
export function drillAdvice(part: Part, item: Item, status: ItemStatus): string {
  const [{ findings, run } = { findings: [], run: undefined }] =
    'shown' in status ? status.shown.slice(-1) : [];
  const [first, ...others] = findings;
  const evidence =
    first === undefined
      ? ['why' in status ? status.why : '']
      : [
          `${first.property}: ${first.summary}`,
          ...(first.why === undefined ? [] : [`Probable cause: ${first.why}`]),
          ...first.details.slice(run === undefined ? 0 : -runDetailsMax).map((line) => `  ${line}`),
        ];
  const more = others.map(({ property }) => property).join(', ');
  const chapter = chapters[part.name];
  const lines = [
    ...evidence,
    ...(more === '' ? [] : [`also failed: ${more}`]),
    ...(run === undefined ? [] : [`report: ${run}/report.html`]),
    ...(chapter === undefined ? [] : [`to read: docs/course/${chapter}.md`]),
  ];
  return [
    '',
    styleText('bold', `Begin here: ${part.name}, ${item.name}`),
    `  ${nextSteps[first?.property ?? ''] ?? item.says}`,
    '',
    // The text may include a node's output, so control characters are replaced to protect the terminal.
    ...lines.flatMap((line) => line.split('\n')).map((line) => `  ${line.replaceAll(/\p{Cc}/gu, ' ')}`),
  ].join('\n');
}
