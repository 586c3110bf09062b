/** Formats times, lists and counts for the text of evidence. */

const nsPerSecond = 1_000_000_000;
export const nsPerMs = 1_000_000;

/** Formats a time since the start of the run, or a duration, with about three digits: `12.3 s`. */
export function seconds(ns: number): string {
  const value = ns / nsPerSecond;
  if (Number.isInteger(value)) return `${value} s`;
  return `${value.toFixed(value < 1 ? 3 : value < 10 ? 2 : 1)} s`;
}

/** Joins items as an English list: `n1`, `n1 and n2`, or `n1, n2 and n3`. */
export function listed(items: readonly string[]): string {
  const last = items.at(-1);
  if (last === undefined) return 'none';
  const rest = items.slice(0, -1);
  return rest.length === 0 ? last : `${rest.join(', ')} and ${last}`;
}

/** Counts equal items, and returns one string for each distinct item, such as `3 × timeout`. */
export function counted(items: readonly string[]): string[] {
  return [...Map.groupBy(items, (item) => item)].map(([item, all]) => `${all.length} × ${item}`);
}
