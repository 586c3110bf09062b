type Counts = Readonly<Record<string, number>>;

/**
 * Merges counts such as `{ operations: 12, keys: 5 }` from several checks or runs, by adding those with the
 * same key.
 */
export function sumCounts(all: readonly (Counts | undefined)[]): Counts {
  const sums = new Map<string, number>();
  for (const [kind, count] of all.flatMap((counts) => Object.entries(counts ?? {})))
    sums.set(kind, (sums.get(kind) ?? 0) + count);
  return Object.fromEntries(sums);
}
