import type { Skip } from '../../../support/check-outcome.ts';
import type { Calculation } from './calculation.ts';
import type { Item } from '../rubric/rubric.ts';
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

/** One line of a grade. In a rubric with caps, each part has a single one. */
export interface ItemGrade extends Pick<Item, 'name' | 'says' | 'points'>, Omit<ItemScore, 'key' | 'item'> {
  /** Whether the item's plan graded it, because its test cases could not run. */
  readonly isByFallback?: boolean;
  readonly isWholePart?: true;
  readonly calculation?: Calculation;
}

export interface ItemScore {
  /** `part/item` */
  readonly key: string;
  readonly item: Item;
  readonly status: GradedStatus;
  readonly earned: number;
  /** The points that could be graded. */
  readonly maximum: number;
}

/** Returns whether the item's points are excluded from both the score and the maximum. */
export function isUngraded({ status }: { readonly status: GradedStatus }): boolean {
  return status.state === 'not-graded' || status.state === 'skipped';
}

/** Points may be fractional, and 0.1 + 0.2 must not be shown as 0.30000000000000004. */
export function rounded(points: number): number {
  return Math.round(points * 1_000) / 1_000;
}
