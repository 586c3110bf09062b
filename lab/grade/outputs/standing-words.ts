/** How an item stands, in words and in lines of text. */
import { describeExamined } from '../../support/check-outcome.ts';
import type { JobFinding } from '../work/job.ts';
import type { ItemEvidence } from '../score/item-standing.ts';
import { sumCounts } from '../score/sum-counts.ts';
import {
  isSkipped,
  ungradedPoints,
  type Grade,
  type ItemGrade,
  type GradedStanding,
} from '../score/grade.ts';

/** Each state in words, as a mark on the page, and as the outcome of a test case. */
export const states = {
  earned: { words: 'earned', mark: '✓', outcome: 'passed' },
  lost: { words: 'lost', mark: '✗', outcome: 'failure' },
  'not-graded': { words: 'not graded', mark: '?', outcome: 'error' },
  skipped: { words: 'skipped', mark: '?', outcome: 'skipped' },
  'not-attempted': { words: 'not attempted', mark: '–', outcome: 'skipped' },
  unsupported: { words: 'not supported', mark: '–', outcome: 'skipped' },
  'out-of-reach': { words: 'not tried', mark: '✗', outcome: 'failure' },
  pending: { words: 'not graded yet', mark: '…', outcome: 'skipped' },
} as const satisfies Readonly<Record<GradedStanding['state'], unknown>>;

/** A grade in words, for systems that show its points beside the whole rubric's. */
export function gradeWords(grade: Grade): string[] {
  const { earned, maximum, points, obstacle } = grade;
  return [
    `${grade.name}: ${earned} of ${maximum} points`,
    ...(grade.finished ? [] : ['Grading is not finished; more points may come.']),
    ...(maximum < points ? notGradedWords(grade) : []),
    ...(obstacle === undefined ? [] : [obstacle.why, ...obstacle.details]),
    ...grade.selection,
    limitWords(grade.widening),
  ];
}

function notGradedWords(grade: Grade): string[] {
  const open = `${ungradedPoints(grade)} points could not be graded through no fault of the submission.`;
  const skipped = skippedWords([grade]);
  if (skipped.length > 0) return [`${open} They are neither awarded nor deducted.`, ...skipped];
  return [`${open} Run the autograder again.`];
}

/** A line for each reason why items were skipped: the items, the reason and the remedy. */
export function skippedWords(grades: readonly Grade[]): string[] {
  const skipped = grades.flatMap(({ parts }) =>
    parts.flatMap((part) =>
      part.items
        .filter(isSkipped)
        .map(({ name, standing }) => ({ name: `${part.name}/${name}`, why: whyOf(standing) })),
    ),
  );
  return [...Map.groupBy(skipped, ({ why }) => why)].map(
    ([why, items]) => `Skipped ${[...new Set(items.map(({ name }) => name))].join(', ')}. ${why}`,
  );
}

export function whyOf(standing: GradedStanding): string {
  if ('why' in standing) return standing.why;
  return standing.state === 'pending' ? 'Its turn has not come yet.' : '';
}

export function evidenceOf(standing: GradedStanding): readonly ItemEvidence[] {
  return standing.state === 'earned' || standing.state === 'lost' ? standing.shown : [];
}

/** The evidence for earned points. Empty for runs that an earlier version of the lab graded. */
export function examinedWords(standing: GradedStanding): string {
  if (standing.state !== 'earned') return '';
  const counts = describeExamined(sumCounts(standing.shown.map(({ examined }) => examined)));
  const unchecked = new Set(standing.shown.flatMap((shown) => shown.unchecked ?? []));
  return counts === '' ? '' : [`Examined ${counts}.`, ...unchecked].join('\n');
}

const detailsMax = 40;

/** Everything that shows why, as plain text. */
export function asText({ says, standing }: ItemGrade): string {
  const lines = [says, whyOf(standing) || examinedWords(standing)];
  for (const { findings, seed, run, replay, smallTest, reproducerError, remarks } of evidenceOf(standing)) {
    if (findings.length > 0) {
      lines.push('', ...findings.flatMap(findingLines));
      if (seed !== undefined) lines.push(`  with seed ${seed}`);
      if (run !== undefined) lines.push(`  report: ${run}/report.html`);
      if (replay !== undefined) lines.push(`  again: ${replay}`);
    }
    if (smallTest !== undefined) lines.push(...reproducerLines(smallTest));
    if (reproducerError !== undefined) lines.push('', reproducerError);
    for (const { property, summary } of remarks)
      lines.push('', `Seen too, and no matter of this part: ${property}. ${summary}`);
  }
  return lines.filter((line, at) => line !== '' || (at > 0 && lines[at - 1] !== '')).join('\n');
}

function reproducerLines({ steps, seen, again }: NonNullable<ItemEvidence['smallTest']>): string[] {
  const numbered = steps.map((step, at) => `  ${at + 1}. ${step}`);
  return ['', 'One node shows it alone:', ...numbered, `  ${seen}`, `  again: ${again}`];
}

function findingLines({ property, summary, why, details }: JobFinding): string[] {
  return [
    `${property}: ${summary}`,
    ...(why === undefined ? [] : [`Probably the cause: ${why}`]),
    ...details.slice(0, detailsMax).map((line) => `  ${line}`),
  ];
}

/** The widest time limits, so that grades can be compared. */
export function limitWords(widening: number): string {
  return widening === 1
    ? 'Time limits were as the contract and the plans word them.'
    : `Time limits were up to ${widening} times as long as the contract and the plans word them, since a machine that took part is slow.`;
}
