/** Formats scores for the HTML pages. A score has a neutral colour until all its rubric items have run. */
import { markup, type Markup } from '../../../support/escape.ts';
import { itemsOf, ungradedPoints } from '../score/grade.ts';
import {
  needsReview,
  type ReviewedGrade,
  type ReviewedItem,
  type ReviewedPart,
} from '../review/reviewed-grade.ts';

export function isPending({ status }: ReviewedItem): boolean {
  return status.state === 'pending';
}

/**
 * Formats the earned points, such as `4`. Appends an ellipsis (`4…`) while rubric items are still pending.
 */
export function formatEarned(graded: ReviewedGrade | ReviewedPart): string {
  if (!itemsOf(graded).some(isPending)) return String(graded.earned);
  return graded.earned === 0 ? '…' : `${graded.earned}…`;
}

/** Renders `87 / 100`, with the score in a larger font than the maximum. */
export function renderScore(graded: ReviewedGrade | ReviewedPart): Markup {
  return markup`<b>${formatEarned(graded)}</b><i>/ ${graded.maximum}</i>`;
}

/**
 * Returns the CSS class that colours a score: `all`, `some` or `none` of the points were earned. Returns
 * `open` while rubric items are pending, and `void` if the maximum is 0. Never returns `all` while some
 * points are ungraded or provisional.
 */
export function scoreClass(graded: ReviewedGrade | ReviewedPart): 'open' | 'void' | 'all' | 'some' | 'none' {
  const { earned, maximum } = graded;
  if (itemsOf(graded).some(isPending)) return 'open';
  if (maximum === 0) return 'void';
  if (needsReview(graded)) return 'some';
  if (earned >= maximum && ungradedPoints(graded) === 0) return 'all';
  return earned > 0 ? 'some' : 'none';
}
