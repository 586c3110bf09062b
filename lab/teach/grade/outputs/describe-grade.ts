/** Describes grades and the results of rubric items as plain text. */
import type { ItemEvidence, ItemFinding } from '../score/item-status.ts';
import { describeScore } from './points.ts';
import { describeClock } from './describe-clock.ts';
import type { GradedStatus } from '../score/grade.ts';
import { isFinal, type PublishedGrade, type PublishedItem } from './published-grade.ts';
import { describeOverride, describeReview } from './describe-review.ts';
import {
  describeCost,
  factLines,
  factsOf,
  feedbackHeading,
  feedbackOf,
  lossesOf,
  titleOf,
  type Loss,
} from './feedback.ts';

/** For each state of a rubric item: its label, its symbol on the HTML page, and its JUnit outcome. */
export const states = {
  earned: { label: 'earned', mark: '✓', outcome: 'passed' },
  lost: { label: 'failed', mark: '✗', outcome: 'failure' },
  'not-graded': { label: 'not graded', mark: '?', outcome: 'error' },
  skipped: { label: 'skipped', mark: '?', outcome: 'skipped' },
  'not-attempted': { label: 'not attempted', mark: '–', outcome: 'skipped' },
  unsupported: { label: 'not supported', mark: '–', outcome: 'skipped' },
  'out-of-reach': { label: 'not tried', mark: '✗', outcome: 'failure' },
  pending: { label: 'not graded yet', mark: '…', outcome: 'error' },
} as const satisfies Readonly<Record<GradedStatus['state'], unknown>>;

export function labelOf({ score, isWholePart, override, status }: PublishedItem): string {
  if (score === 'provisional') return 'provisional';
  if (override !== undefined) return 'overridden';
  const isPartly = isWholePart === true && status.state === 'lost' && isFinal(score) && score > 0;
  return isPartly ? 'partly earned' : states[status.state].label;
}

/** Describes a grade for autograder platforms, and explains why it has no score if that is so. */
export function describeGrade(grade: PublishedGrade): string[] {
  const { score, blocker } = grade;
  return [
    `${grade.id}: ${describeScore(grade)}${isFinal(score) ? ' points' : ''}`,
    ...(score === 'provisional' ? [provisionalNotice] : []),
    ...describeReview(grade),
    ...grade.parts.flatMap(({ name, items }) =>
      items.flatMap((item) => calculationLines(item).map((line) => `${titleOf(name, item)}: ${line}`)),
    ),
    ...lossesOf(grade).flatMap(lossLines),
    '',
    ...(grade.finished && grade.ungraded > 0 ? describeUngraded(grade) : []),
    ...(blocker?.cause === 'lab' ? [blocker.why, ...blocker.details] : []),
    ...grade.selection,
    ...describeClock(grade),
    describeTimeLimits(grade.widening),
  ];
}

export const provisionalNotice = 'This submission gets its score after the instructor’s review.';

function calculationLines({ calculation }: PublishedItem): string[] {
  if (calculation === undefined) return [];
  const { works, cap, formula } = calculation;
  return [`${formula === undefined ? '' : `${formula}. `}${works}; cap: ${cap}.`];
}

function lossLines(loss: Loss): string[] {
  const bugs = loss.bugs.map((facts) => factLines(facts).join('\n')).join('\n\n');
  return [
    '',
    `${loss.title} (${describeCost(loss)})`,
    bugs,
    ...(loss.details ?? []).map((line) => `    ${line}`),
  ];
}

function describeUngraded(grade: PublishedGrade): string[] {
  const open = `${grade.ungraded} points could not be graded through no fault of the submission.`;
  const skipped = describeSkips([grade]);
  if (skipped.length > 0) return [`${open} They are neither awarded nor deducted.`, ...skipped];
  return [grade.review === undefined ? `${open} Run the autograder again.` : open];
}

/** Returns one line for each reason why rubric items were skipped, with the affected items and the remedy. */
export function describeSkips(grades: readonly PublishedGrade[]): string[] {
  const skipped = grades.flatMap(({ parts }) =>
    parts.flatMap((part) =>
      part.items
        .map((item) => ({ name: item.name, status: item.status }))
        .filter(({ status }) => status.state === 'skipped')
        .map(({ name, status }) => ({ name: `${part.name}/${name}`, why: reasonOf(status) })),
    ),
  );
  return [...Map.groupBy(skipped, ({ why }) => why)].map(
    ([why, items]) => `Skipped ${[...new Set(items.map(({ name }) => name))].join(', ')}. ${why}`,
  );
}

export function reasonOf(status: GradedStatus): string {
  if ('why' in status) return status.why;
  return status.state === 'pending' ? 'This item has not been run yet.' : '';
}

export function evidenceOf(status: GradedStatus): readonly ItemEvidence[] {
  return status.state === 'earned' || status.state === 'lost' ? status.shown : [];
}

/** Lists the tests and properties that had no result, for a part or for an item that passed. */
export function describeUnchecked(status: GradedStatus, isWholePart = false): string {
  if (status.state !== 'earned' && !(isWholePart && status.state === 'lost')) return '';
  return [...new Set(status.shown.flatMap(({ unchecked = [] }) => unchecked))].join('\n');
}

const detailsMax = 40;

/** Formats a rubric item's description, result and evidence as plain text. */
export function formatItem(item: PublishedItem): string {
  const { status } = item.override?.lab ?? item;
  const lines = [
    item.says,
    ...describeOverride(item),
    ...calculationLines(item),
    reasonOf(status) || describeUnchecked(status),
  ];
  for (const { findings, seed, run, remarks } of evidenceOf(status)) {
    if (findings.length > 0) {
      lines.push('', ...findings.flatMap((finding) => findingLines(finding, item)));
      if (seed !== undefined) lines.push(`  with seed ${seed}`);
      if (run !== undefined) lines.push(`  report: ${run}/report.html`);
    }
    for (const { property, summary } of remarks)
      lines.push('', `Also found, but not graded in this part: ${property}. ${summary}`);
  }
  const feedback = feedbackOf(item).flatMap((finding) => findingLines(finding, item));
  if (feedback.length > 0) lines.push('', feedbackHeading, ...feedback);
  return lines
    .filter((line, at) => line !== '' || (at > 0 && lines[at - 1] !== ''))
    .join('\n')
    .trimEnd();
}

function findingLines(finding: ItemFinding, item: PublishedItem): string[] {
  const { property, why, details } = finding;
  return [
    `${property}:`,
    ...factLines(factsOf(finding, item)),
    ...(why === undefined ? [] : [`Rule to check: ${why}`]),
    ...details.slice(0, detailsMax).map((line) => `  ${line}`),
  ];
}

/**
 * Describes how much the time limits were extended for a slow machine. An instructor can then see whether two
 * submissions were graded under the same limits.
 */
export function describeTimeLimits(widening: number): string {
  return widening === 1
    ? 'The standard time limits of the contract and the plans were used.'
    : `Time limits were extended to up to ${widening} times those of the contract and the plans, because a grading machine was slow.`;
}
