/** The summary that is printed in the terminal when grading ends. */
import { ungradedPoints } from '../score/grade.ts';
import { needsReview, type ReviewedGrade } from '../review/reviewed-grade.ts';
import { describeSkips, openStatusOf } from './describe-grade.ts';
import { describeReview } from './describe-review.ts';

/** Returns whether every rubric item has been graded. */
export function isComplete(grade: ReviewedGrade): boolean {
  return openPoints(grade) === '';
}

/** Returns each submission's score and notes, followed by anything that is not final yet. */
export function summaryLines(grades: readonly ReviewedGrade[]): string[] {
  const width = Math.max(0, ...grades.map(({ id }) => id.length));
  const scores = grades.flatMap((grade) => {
    const { id, earned, maximum, parts } = grade;
    const lost = parts.filter((part) => part.earned < part.maximum).map((part) => part.name);
    const end = !grade.finished || lost.length === 0 ? '' : `   lost in ${lost.join(', ')}`;
    const open = `${openPoints(grade)}${needsReview(grade) ? ', provisional' : ''}`;
    const notes = [...describeReview(grade), ...grade.selection].map((note) => `    ${note}`);
    return [`${id.padEnd(width)}  ${String(earned).padStart(5)} of ${maximum}${open}${end}`, ...notes];
  });
  if (grades.some(needsReview))
    scores.push(
      '',
      'Provisional grades have no score in the gradebook. Settle them with --overrides, as the class report shows.',
    );
  if (grades.every(isComplete)) return scores;
  const skips = describeSkips(grades);
  const retry = ` Run the same command to retry ${skips.length === 0 ? 'them' : 'those that were not skipped'}.`;
  const incomplete = `Grading is incomplete. Ungraded points are neither awarded nor deducted.${grades.some(canRetry) ? retry : ''}`;
  return [...scores, '', incomplete, ...skips];
}

/** The same command would skip an item again. */
function canRetry({ finished, parts }: ReviewedGrade): boolean {
  const items = parts.flatMap((part) => part.items);
  return !finished || items.some((item) => openStatusOf(item).state === 'not-graded');
}

function openPoints(grade: ReviewedGrade): string {
  if (!grade.finished) return ', not finished';
  return ungradedPoints(grade) > 0 ? `, ${ungradedPoints(grade)} not graded` : '';
}
