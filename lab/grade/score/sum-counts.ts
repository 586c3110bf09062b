type Counts = Readonly<Record<string, number>>;

/** Sums the counts of what several checks or runs examined, per kind. */
export function sumCounts(all: readonly (Counts | undefined)[]): Counts {
  const sums = new Map<string, number>();
  for (const [kind, count] of all.flatMap((counts) => Object.entries(counts ?? {})))
    sums.set(kind, (sums.get(kind) ?? 0) + count);
  return Object.fromEntries(sums);
}
