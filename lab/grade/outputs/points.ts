/** Formats points for the pages. A score has a neutral colour while any of its items is pending. */
import { itemsOf, ungradedPoints, type Grade, type ItemGrade, type PartGrade } from '../score/grade.ts';

export function isPending({ status }: ItemGrade): boolean {
  return status.state === 'pending';
}

/** Returns `4`, or `4…` while items are pending. */
export function formatEarned(graded: Grade | PartGrade): string {
  if (!itemsOf(graded).some(isPending)) return String(graded.earned);
  return graded.earned === 0 ? '…' : `${graded.earned}…`;
}

/** Renders `87 / 100`, with the score in a larger font than the maximum. */
export function renderScore(graded: Grade | PartGrade): string {
  return `<b>${formatEarned(graded)}</b><i>/ ${graded.maximum}</i>`;
}

/**
 * Returns the CSS class for the fraction of points earned: `open` while items are pending, and `void` if no
 * points can be earned. Never returns `all` while some points are not graded.
 */
export function scoreClass(graded: Grade | PartGrade): 'open' | 'void' | 'all' | 'some' | 'none' {
  const { earned, maximum } = graded;
  if (itemsOf(graded).some(isPending)) return 'open';
  if (maximum === 0) return 'void';
  if (earned >= maximum && ungradedPoints(graded) === 0) return 'all';
  return earned > 0 ? 'some' : 'none';
}
