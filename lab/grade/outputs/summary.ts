/** The end of a grading in the terminal. */
import { ungradedPoints, type Grade } from '../score/grade.ts';
import { skippedWords } from './standing-words.ts';

/** Whether every point is decided. */
export function isComplete(grade: Grade): boolean {
  return openPoints(grade) === '';
}

/** A line for each submission, and what is left to do. */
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
    'Grading is incomplete. Points that are not graded are neither awarded nor deducted, and the same command tries them again.';
  return [...scores, '', incomplete, ...skippedWords(grades)];
}

function openPoints(grade: Grade): string {
  if (!grade.finished) return ', not finished';
  return ungradedPoints(grade) > 0 ? `, ${ungradedPoints(grade)} not graded` : '';
}
