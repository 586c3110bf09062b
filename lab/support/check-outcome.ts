/**
 * The two outcomes of a check that found no violation. Properties, conformance cases, reproducers and grades all use
 * them, so that none can report a pass for something that was never tested.
 */

declare const nonEmpty: unique symbol;

/**
 * What a check examined, counted by kind: `{ operations: 4648, keys: 5 }`. Kinds are plural nouns. Only `conclude`
 * makes a value of this type, so a passing result that requires one cannot be built without evidence.
 */
export type Examined = Readonly<Record<string, number>> & { readonly [nonEmpty]: true };

/** Why a check did not run, and how to make it run. */
export interface Skip {
  /** A clause: "no message was captured". */
  readonly reason: string;
  /** A sentence: "Run as root, or with --cluster docker." */
  readonly remedy: string;
}

export type CheckOutcome = { readonly examined: Examined } | { readonly skipped: Skip };

/**
 * Concludes a check that found no violation: it passed if it examined anything, and was skipped otherwise.
 * @param counts kinds with a count of zero are left out
 */
export function conclude(counts: Readonly<Record<string, number>>, ifNothing: Skip): CheckOutcome {
  const seen = Object.entries(counts).filter(([, count]) => count > 0);
  return seen.length === 0 ? { skipped: ifNothing } : { examined: Object.fromEntries(seen) as Examined };
}

/** For example "operations: 4,648, keys: 5". */
export function describeExamined(examined: Readonly<Record<string, number>>): string {
  return Object.entries(examined)
    .map(([kind, count]) => `${kind}: ${count.toLocaleString('en-US')}`)
    .join(', ');
}

/** The reason and the remedy on one line. */
export function describeSkip({ reason, remedy }: Skip): string {
  return `${reason.replace(/\.$/, '')}. ${remedy}`;
}

/**
 * Returns the skip for a check that needs disk faults.
 * @param cause why the cluster cannot inject them: the value of its `steadyPower`
 */
export function withoutDiskFaults(cause: string): Skip {
  return {
    reason: `power cuts and disk faults cannot be injected: ${cause}`,
    remedy: 'Run as root (sudo), or in containers (--cluster docker).',
  };
}
