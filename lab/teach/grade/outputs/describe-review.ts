/** Describes why a grade is marked for review, and what the instructor decided. */
import { stringify } from 'yaml';
import { needsReview, type ReviewedGrade, type ReviewedItem } from '../review/reviewed-grade.ts';

export function describeDoubts({ review }: ReviewedGrade): string[] {
  return review?.doubts.map(({ reason }) => reason) ?? [];
}

export function describeOverride({ override, earned, points }: ReviewedItem): string[] {
  if (override === undefined) return [];
  const { lab, comment } = override;
  const own = lab.maximum === 0 ? 'could not grade it' : `gave ${lab.earned}`;
  return [`The instructor gave ${earned} of ${points} (the lab ${own}): ${comment}`];
}

export function describeDecision({ review, parts }: ReviewedGrade): string[] {
  const overrides = parts.flatMap((part) =>
    part.items.flatMap((item) => describeOverride(item).map((line) => `${part.name}/${item.name}: ${line}`)),
  );
  return [...(review?.comment === undefined ? [] : [`Reviewed: ${review.comment}`]), ...overrides];
}

export function describeReview(grade: ReviewedGrade): string[] {
  const state = needsReview(grade) ? 'Needs review' : 'Was marked for review';
  return [...describeDoubts(grade).map((reason) => `${state}: ${reason}`), ...describeDecision(grade)];
}

/** Returns an overrides file that settles these grades once its comments are written. */
export function overridesTemplate(grades: readonly ReviewedGrade[]): string {
  return stringify({ submissions: new Map(grades.map(({ id, digest }) => [id, { digest, review: '' }])) });
}
