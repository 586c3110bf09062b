/**
 * Decides which points are a score. Every output is rendered from a `PublishedGrade`, which has no number for a result
 * that is unfinished, doubted or undecided, so none can show one.
 */
import type { ReviewedGrade, ReviewedItem } from '../review/reviewed-grade.ts';
import { describeCalculation, type Calculation } from '../score/calculation.ts';
import { rounded } from '../score/grade.ts';
import { sum } from '../../../support/sum.ts';

/** Why there is no score. The first that applies to any item is the reason of its part, and of the grade. */
const withheld = ['unfinished', 'provisional', 'not-graded'] as const;
export type Withheld = (typeof withheld)[number];
export type Score = number | Withheld;

export interface Scored {
  readonly score: Score;
  /** The highest score. */
  readonly points: number;
}

export interface PublishedItem
  extends Scored, Pick<ReviewedItem, 'name' | 'says' | 'status' | 'isWholePart' | 'replay'> {
  /** Whether a test has failed at a cost, final or not. */
  readonly hasLoss: boolean;
  /** Only a score has a formula. */
  readonly calculation?: { readonly works: string; readonly cap: string; readonly formula?: string };
  /** Set if the instructor chose the points. `lab` is the lab's own result. */
  readonly override?: { readonly comment: string; readonly lab: Pick<PublishedItem, 'score' | 'status'> };
}

export interface PublishedPart extends Scored {
  readonly name: string;
  readonly says: string;
  readonly items: readonly PublishedItem[];
}

export interface PublishedGrade
  extends Scored, Omit<ReviewedGrade, 'earned' | 'maximum' | 'points' | 'labEarned' | 'parts'> {
  readonly parts: readonly PublishedPart[];
  /** The points that have no result. */
  readonly ungraded: number;
  /** The score without the overrides, if there are any and it would be final. */
  readonly labScore: number | undefined;
  /** What a review decides, as sentences for the instructor. */
  readonly atStake: readonly string[];
}

export function publish(grade: ReviewedGrade): PublishedGrade {
  const { earned, maximum, labEarned, parts: _, ...facts } = grade;
  const doubted = grade.review?.doubts.flatMap(({ items }) => items) ?? [];
  const parts = grade.parts.map(({ name, says, points, ...part }): PublishedPart => {
    const items = part.items.map((item) =>
      publishItem(item, grade.finished, doubted.includes(`${name}/${item.name}`)),
    );
    return { name, says, points, items, score: reasonAmong(items.map(({ score }) => score)) ?? part.earned };
  });
  const doubt: Score[] = grade.review?.state === 'needed' ? ['provisional'] : [];
  const reason = reasonAmong([...parts.map(({ score }) => score), ...doubt]);
  const labScores = parts.flatMap(({ items }) => items.flatMap(({ override }) => override?.lab.score ?? []));
  return {
    ...facts,
    parts,
    score: reason ?? earned,
    ungraded: grade.finished ? rounded(grade.points - maximum) : grade.points,
    labScore: (reason ?? reasonAmong(labScores)) === undefined ? labEarned : undefined,
    atStake: reason === 'provisional' ? describeStakes(grade) : [],
  };
}

export const isFinal = (score: Score): score is number => typeof score === 'number';

/** Returns the score for a field that a platform or a gradebook imports. */
export const finalScore = ({ score }: Pick<Scored, 'score'>): number | undefined =>
  isFinal(score) ? score : undefined;

const reasonAmong = (scores: readonly Score[]): Withheld | undefined =>
  withheld.find((reason) => scores.includes(reason));

/** @param isFinished a later job can cap an earlier item or cast doubt on it, so none has a score before the last */
function publishItem(item: ReviewedItem, isFinished: boolean, isDoubted: boolean): PublishedItem {
  const { name, says, points, status, isWholePart, replay, calculation, override } = item;
  const scoreOf = ({ earned, maximum }: ReviewedItem, isProvisional: boolean): Score => {
    if (!isFinished) return 'unfinished';
    if (isProvisional) return 'provisional';
    // Scaling up the rest would reward a submission that overloads the machine during the tests that it would fail.
    return maximum < points ? 'not-graded' : earned;
  };
  const score = scoreOf(item, item.isProvisional === true);
  const labScore = override === undefined ? score : scoreOf(override.lab, isDoubted);
  return {
    ...{ name, says, points, status, replay, score },
    ...(isWholePart && { isWholePart }),
    hasLoss: status.state !== 'pending' && item.earned < item.maximum,
    ...(calculation && { calculation: publishCalculation(calculation, labScore) }),
    ...(override && {
      override: { comment: override.comment, lab: { score: labScore, status: override.lab.status } },
    }),
  };
}

function publishCalculation(
  calculation: Calculation,
  score: Score,
): NonNullable<PublishedItem['calculation']> {
  const { works, cap, score: formula } = describeCalculation(calculation);
  return { works, cap, ...(isFinal(score) && { formula }) };
}

function describeStakes({ parts }: ReviewedGrade): string[] {
  const stakes = parts.flatMap(({ name, items }) => {
    const open = items.filter(({ isProvisional }) => isProvisional === true);
    const total = (of: (item: ReviewedItem) => number): number => rounded(sum(open.map(of)));
    const lost = total(({ maximum, earned }) => maximum - earned);
    return open.length === 0
      ? []
      : { name, lost, ungraded: total(({ points, maximum }) => points - maximum) };
  });
  const list = (field: 'lost' | 'ungraded'): string =>
    stakes.flatMap((stake) => (stake[field] > 0 ? `${stake[field]} in ${stake.name}` : [])).join(', ');
  if (stakes.length === 0) return [];
  const [lost, ungraded] = [list('lost'), list('ungraded')];
  const accepting = `Accepting the lab's result deducts ${lost || 'nothing'}.`;
  if (ungraded === '') return [accepting];
  return [...(lost === '' ? [] : [accepting]), `Points without a result need an override: ${ungraded}.`];
}
