/** Describes why a grade is marked for review, and what the instructor decided. */
import { stringify } from 'yaml';
import { formatScore } from './points.ts';
import { isFinal, type PublishedGrade, type PublishedItem } from './published-grade.ts';

export function describeDoubts({ review }: PublishedGrade): string[] {
  return review?.doubts.map(({ reason }) => reason) ?? [];
}

export function describeOverride(item: PublishedItem): string[] {
  if (item.override === undefined) return [];
  const { lab, comment } = item.override;
  const own = isFinal(lab.score) ? `gave ${lab.score}` : 'had no final result';
  return [`The instructor gave ${formatScore(item)} of ${item.points} (the lab ${own}): ${comment}`];
}

export function describeDecision({ review, parts }: PublishedGrade): string[] {
  const overrides = parts.flatMap((part) =>
    part.items.flatMap((item) => describeOverride(item).map((line) => `${part.name}/${item.name}: ${line}`)),
  );
  return [...(review?.comment === undefined ? [] : [`Reviewed: ${review.comment}`]), ...overrides];
}

export function describeReview(grade: PublishedGrade): string[] {
  const state = grade.review?.state === 'needed' ? 'Needs review' : 'Was marked for review';
  return [...describeDoubts(grade).map((reason) => `${state}: ${reason}`), ...describeDecision(grade)];
}

/** Returns an overrides file that settles these grades once its comments are written. */
export function overridesTemplate(grades: readonly Pick<PublishedGrade, 'id' | 'digest'>[]): string {
  return stringify({ submissions: new Map(grades.map(({ id, digest }) => [id, { digest, review: '' }])) });
}
