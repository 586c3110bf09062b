/**
 * The `prevLogIndex` values that a fake leader tries when the node does not accept its entries. Backing up is
 * not always the remedy: some followers reject a request that starts before their commit index or snapshot,
 * and expect the leader to move forward.
 */

/**
 * Returns every index from `lowest` to `highest` once. The likely ones come first, because each attempt costs
 * a timeout if the node ignores requests instead of rejecting them.
 * @param likely the indexes to try first, in this order
 */
export function startingPoints(lowest: number, highest: number, likely: readonly number[]): number[] {
  const all = Array.from({ length: highest - lowest + 1 }, (_, offset) => highest - offset);
  return [...new Set([...likely, ...all])].filter((index) => index >= lowest && index <= highest);
}
