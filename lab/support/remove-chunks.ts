/**
 * Delta debugging: removes halves of the items, then quarters and so on, for as long as the rest still fails. Later
 * items go first. A removal can make another item unnecessary, so the last pass is repeated until it removes nothing.
 */
export async function removeChunks<Item>(
  items: readonly Item[],
  stillFails: (rest: readonly Item[]) => Promise<boolean>,
): Promise<readonly Item[]> {
  let kept = items;
  for (let size = Math.ceil(kept.length / 2); size > 0; size = Math.ceil(Math.min(size, kept.length) / 2)) {
    const before = kept.length;
    for (let end = before; end > 0; end -= size) {
      const rest = [...kept.slice(0, Math.max(0, end - size)), ...kept.slice(end)];
      if (await stillFails(rest)) kept = rest;
    }
    if (size === 1 && kept.length === before) break;
  }
  return kept;
}
