import type { Skip } from '../../../support/check-outcome.ts';
import type { Calculation } from './calculation.ts';
import type { ItemStatus } from './item-status.ts';

export type GradedStatus =
  | ItemStatus
  /** The submission's manifest excludes the rubric part that contains this item. */
  | { readonly state: 'not-attempted'; readonly why: string }
  /** An earlier failure, such as a failed build, prevented this item from running. */
  | { readonly state: 'out-of-reach'; readonly why: string };

export const notAttempted: GradedStatus = {
  state: 'not-attempted',
  why: 'The submission does not list this part of the rubric in its raft-lab.json.',
};

export const unmapped: Skip = {
  reason: 'the lab cannot map all messages of this Raft to Figure 2 of the paper',
  remedy: 'In the rubric, give the item a plan.',
};

/** One line of a grade: the score of a part of the rubric. */
export interface ItemGrade {
  readonly name: string;
  readonly says: string;
  readonly points: number;
  /** Set unless the line shares its column of the gradebook with others. */
  readonly isWholePart?: true;
  readonly status: GradedStatus;
  readonly earned: number;
  /** The points that could be graded. */
  readonly maximum: number;
  readonly calculation?: Calculation;
}

/** Returns whether the item's points are excluded from both the score and the maximum. */
export function isUngraded({ status }: { readonly status: GradedStatus }): boolean {
  return status.state === 'not-graded' || status.state === 'skipped';
}

/** Points may be fractional, and 0.1 + 0.2 must not be shown as 0.30000000000000004. */
export function rounded(points: number): number {
  return Math.round(points * 1_000) / 1_000;
}
