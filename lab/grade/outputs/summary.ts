/** The summary that is printed in the terminal when grading ends. */
import { ungradedPoints, type Grade } from '../score/grade.ts';
import { describeSkips } from './describe-grade.ts';

/** Returns whether every rubric item has been graded. */
export function isComplete(grade: Grade): boolean {
  return openPoints(grade) === '';
}

/** Returns a line for each submission, followed by a note on anything that is not graded yet. */
export function summaryLines(grades: readonly Grade[]): string[] {
  const width = Math.max(0, ...grades.map(({ name }) => name.length));
  const scores = grades.map((grade) => {
    const { name, earned, maximum, parts } = grade;
    const lost = parts.filter((part) => part.earned < part.maximum).map((part) => part.name);
    const end = !grade.finished || lost.length === 0 ? '' : `   lost in ${lost.join(', ')}`;
    return `${name.padEnd(width)}  ${String(earned).padStart(5)} of ${maximum}${openPoints(grade)}${end}`;
  });
  if (grades.every(isComplete)) return scores;
  const incomplete =
    'Grading is incomplete. Ungraded points are neither awarded nor deducted. Run the same command to retry them.';
  return [...scores, '', incomplete, ...describeSkips(grades)];
}

function openPoints(grade: Grade): string {
  if (!grade.finished) return ', not finished';
  return ungradedPoints(grade) > 0 ? `, ${ungradedPoints(grade)} not graded` : '';
}
