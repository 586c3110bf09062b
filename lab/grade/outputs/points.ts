/** Points as the pages show them: while an item has not had its turn, nothing is said by colour. */
import { itemsOf, ungradedPoints, type Grade, type ItemGrade, type PartGrade } from '../score/grade.ts';

export function isPending({ standing }: ItemGrade): boolean {
  return standing.state === 'pending';
}

/** `4`, or `4…` while more may come. */
export function soFar(graded: Grade | PartGrade): string {
  if (!itemsOf(graded).some(isPending)) return String(graded.earned);
  return graded.earned === 0 ? '…' : `${graded.earned}…`;
}

/** `87 / 100`, the first larger than the second. */
export function figure(graded: Grade | PartGrade): string {
  return `<b>${soFar(graded)}</b><i>/ ${graded.maximum}</i>`;
}

/** For a bar or a tint: the earned share; `open` before all is decided, `void` if nothing can be earned.
 * `all` is never said while points are ungraded. */
export function shareClass(graded: Grade | PartGrade): 'open' | 'void' | 'all' | 'some' | 'none' {
  const { earned, maximum } = graded;
  if (itemsOf(graded).some(isPending)) return 'open';
  if (maximum === 0) return 'void';
  if (earned >= maximum && ungradedPoints(graded) === 0) return 'all';
  return earned > 0 ? 'some' : 'none';
}
