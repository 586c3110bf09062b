/** Decides whether a plan runs in place of test cases that cannot test a node. `verify` and `grade` both follow this. */

interface CaseCounts {
  /** The test cases that passed or failed. */
  readonly decided: number;
  /** The others, except those that do not apply to the node. */
  readonly undecided: number;
  /** Whether the lab's translation of the node's messages may be why some are undecided. */
  readonly isUnreadable: boolean;
}

export function needsFallback({ decided, undecided, isUnreadable }: CaseCounts): boolean {
  return decided + undecided === 0 || (isUnreadable && decided <= undecided);
}
