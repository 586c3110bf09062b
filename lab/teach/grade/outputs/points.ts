/** Formats scores, and the reasons why there is none. */
import { markup, type Markup } from '../../../support/escape.ts';
import { isFinal, type Scored, type Withheld } from './published-grade.ts';

export const withheldLabels: Readonly<Record<Withheld, string>> = {
  unfinished: 'not finished',
  provisional: 'awaits review',
  'not-graded': 'not fully graded',
};

/** Returns `87 of 100`, or `no score, awaits review`. */
export function describeScore({ score, points }: Scored): string {
  return isFinal(score) ? `${score} of ${points}` : `no score, ${withheldLabels[score]}`;
}

/** Returns the score for a table's cell, or the mark that stands for it. */
export function formatScore({ score }: Scored): string {
  if (isFinal(score)) return String(score);
  return score === 'unfinished' ? '…' : '?';
}

/** Renders `87 / 100`, with the score in a larger font than the maximum. */
export function renderScore(scored: Scored): Markup {
  return markup`<b>${formatScore(scored)}</b><i>/ ${scored.points}</i>`;
}

/** Returns the CSS class that colours a score: `all`, `some` or `none` of the points, or `open` without a score. */
export function scoreClass({ score, points }: Scored): 'open' | 'all' | 'some' | 'none' {
  if (!isFinal(score)) return 'open';
  if (score >= points) return 'all';
  return score > 0 ? 'some' : 'none';
}
