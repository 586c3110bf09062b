/**
 * Tells whether any real or simulated node of this process has failed to start, or exited by itself. The results of
 * tests do not always say so: a crash can also show as an unmet precondition, or as a cluster without a leader.
 */

export interface NodeCrash {
  readonly message: string;
  /** The last lines that the node printed. */
  readonly output: string;
}

const watches = new Set<{ first?: NodeCrash }>();

export function reportCrash(crash: NodeCrash): void {
  for (const watch of watches) watch.first ??= crash;
}

/** Returns the result of `work`, and the first crash during it. */
export async function watchCrashes<Result>(
  work: () => Promise<Result>,
): Promise<{ readonly result: Result; readonly crash: NodeCrash | undefined }> {
  const watch: { first?: NodeCrash } = {};
  watches.add(watch);
  try {
    return { result: await work(), crash: watch.first };
  } finally {
    watches.delete(watch);
  }
}
