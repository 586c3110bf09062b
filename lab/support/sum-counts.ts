type Counts = Readonly<Record<string, number>>;

/** Adds up the `examined` counts of several checks or runs, kind by kind. */
export function sumCounts(all: readonly (Counts | undefined)[]): Counts {
  const sums = new Map<string, number>();
  for (const [kind, count] of all.flatMap((counts) => Object.entries(counts ?? {})))
    sums.set(kind, (sums.get(kind) ?? 0) + count);
  return Object.fromEntries(sums);
}
