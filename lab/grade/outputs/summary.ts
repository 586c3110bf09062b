/** The end of a grading in the terminal. */
import type { Grade } from '../score/grade.ts';

/** Whether every point is decided. */
export function isComplete(grade: Grade): boolean {
  return openPoints(grade) === '';
}

/** A line for each submission. */
export function summaryLines(grades: readonly Grade[]): string[] {
  const width = Math.max(0, ...grades.map(({ name }) => name.length));
  return grades.map((grade) => {
    const { name, earned, maximum, parts } = grade;
    const lost = parts.filter((part) => part.earned < part.maximum).map((part) => part.name);
    const end = !grade.finished || lost.length === 0 ? '' : `   lost in ${lost.join(', ')}`;
    return `${name.padEnd(width)}  ${String(earned).padStart(5)} of ${maximum}${openPoints(grade)}${end}`;
  });
}

function openPoints({ maximum, points, finished }: Grade): string {
  if (!finished) return ', not finished';
  return maximum < points ? `, ${points - maximum} not graded` : '';
}
