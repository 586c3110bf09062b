/**
 * Counts the leading items that satisfy `fits`, by binary search. All items that satisfy `fits` must come
 * before all items that do not.
 */
export function countWhile<Item>(items: ArrayLike<Item>, fits: (item: Item) => boolean): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    const item = items[middle];
    if (item !== undefined && fits(item)) low = middle + 1;
    else high = middle;
  }
  return low;
}
