/**
 * The two outcomes of a check that found no violation: passed and skipped. A pass must state what the check
 * examined. All of the lab's checks use these types, so none of them can report a pass without having tested
 * anything.
 */

declare const nonEmpty: unique symbol;

/**
 * What a check examined, counted by kind: `{ operations: 4648, keys: 5 }`. Kinds are plural nouns. Only
 * `conclude` creates values of this type, and only from positive counts. So a value of this type proves that
 * the check examined something.
 */
export type Examined = Readonly<Record<string, number>> & { readonly [nonEmpty]: true };

/** Why a check did not run, and how to make it run. */
export interface Skip {
  /** Why the check did not run, in lower case and without a period, such as "no message was captured". */
  readonly reason: string;
  /** How to make the check run, as a full sentence, such as "Run as root, or with --cluster docker." */
  readonly remedy: string;
}

export type CheckOutcome = { readonly examined: Examined } | { readonly skipped: Skip };

/**
 * Returns the outcome of a check that found no violation: passed if it examined anything, and otherwise
 * skipped.
 * @param counts how many items of each kind the check examined; counts of zero are omitted from the result
 */
export function conclude(counts: Readonly<Record<string, number>>, ifNothing: Skip): CheckOutcome {
  const seen = Object.entries(counts).filter(([, count]) => count > 0);
  return seen.length === 0 ? { skipped: ifNothing } : { examined: Object.fromEntries(seen) as Examined };
}

/** Formats the counts of what a check examined, such as "operations: 4,648, keys: 5". */
export function describeExamined(examined: Readonly<Record<string, number>>): string {
  return Object.entries(examined)
    .map(([kind, count]) => `${kind}: ${count.toLocaleString('en-US')}`)
    .join(', ');
}

/** The remedy of a skip that the user cannot avoid. The terminal only counts such skips. */
export const nothingToFix = 'There is nothing to fix.';

/** Formats a skipped check's reason and remedy as one line. */
export function describeSkip({ reason, remedy }: Skip): string {
  return `${reason.replace(/\.$/, '')}. ${remedy}`;
}

/**
 * Returns the reason and the remedy for skipping a check because disk faults cannot be injected.
 * @param cause why the cluster cannot inject them
 */
export function withoutDiskFaults(
  cause: string,
  remedy = 'Install a C compiler and allow ptrace, or run as root (sudo) or in containers (--cluster docker). Leave RAFT_LAB_DISKS unset.',
): Skip {
  return { reason: `power cuts and disk faults cannot be injected: ${cause}`, remedy };
}
