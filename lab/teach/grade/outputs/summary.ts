/** The summary that is printed in the terminal when grading ends. */
import type { ReviewedGrade } from '../review/reviewed-grade.ts';
import { describeSkips } from './describe-grade.ts';
import { describeReview } from './describe-review.ts';
import { describeScore } from './points.ts';
import { isFinal, publish, type PublishedGrade } from './published-grade.ts';

/** Returns each submission's score and notes, followed by anything that is not final yet. */
export function summaryLines(reviewed: readonly ReviewedGrade[]): string[] {
  const grades = reviewed.map(publish);
  const width = Math.max(0, ...grades.map(({ id }) => id.length));
  const scores = grades.flatMap((grade) => {
    const notes = [...describeReview(grade), ...grade.atStake, ...grade.selection];
    return [`${grade.id.padEnd(width)}  ${scoreColumn(grade)}`, ...notes.map((note) => `    ${note}`)];
  });
  if (grades.some(({ score }) => score === 'provisional'))
    scores.push('', 'Settle the reviews with --overrides, as the class report shows.');
  if (grades.every(({ ungraded }) => ungraded === 0)) return scores;
  const skips = describeSkips(grades);
  const retry = ` Run the same command to retry ${skips.length === 0 ? 'them' : 'those that were not skipped'}.`;
  const incomplete = `Grading is incomplete. Ungraded points are neither awarded nor deducted.${grades.some(canRetry) ? retry : ''}`;
  return [...scores, '', incomplete, ...skips];
}

function scoreColumn(grade: PublishedGrade): string {
  const { score, points, parts } = grade;
  if (!isFinal(score)) return describeScore(grade);
  const lost = parts.filter(({ items }) => items.some(({ hasLoss }) => hasLoss)).map(({ name }) => name);
  return `${String(score).padStart(5)} of ${points}${lost.length === 0 ? '' : `   lost in ${lost.join(', ')}`}`;
}

/** The same command would skip an item again. */
function canRetry({ finished, parts }: PublishedGrade): boolean {
  const items = parts.flatMap((part) => part.items);
  return !finished || items.some(({ status }) => status.state === 'not-graded');
}
