/** Solves a small weighted set cover exactly. */

interface Choice<Element> {
  readonly cost: number;
  readonly covers: readonly Element[];
}

/**
 * Returns the cheapest choices that cover all elements. On a tie, earlier choices win. The search is fast if related
 * elements are next to each other.
 */
export function cheapestCover<Element, C extends Choice<Element>>(
  elements: readonly Element[],
  choices: readonly C[],
): readonly C[] {
  const bits = new Map(elements.map((element, at) => [element, 1n << BigInt(at)]));
  const maskOf = (some: readonly Element[]): bigint =>
    some.reduce((mask, element) => mask | (bits.get(element) ?? 0n), 0n);
  const all = choices.map((choice) => ({ choice, cost: choice.cost, mask: maskOf(choice.covers) }));
  const optionsByBit = new Map(
    [...bits.values()].map((bit) => [bit, all.filter(({ mask }) => (mask & bit) !== 0n)]),
  );
  interface Cover {
    readonly cost: number;
    readonly chosen: readonly C[];
  }
  const solved = new Map<string, Cover>([['0', { cost: 0, chosen: [] }]]);
  const cover = (left: bigint): Cover => {
    const key = left.toString(32);
    let best = solved.get(key);
    if (best !== undefined) return best;
    best = { cost: Infinity, chosen: [] };
    const options = optionsByBit.get(left & -left) ?? [];
    for (const { choice, cost, mask } of options) {
      const own = mask & left;
      const isDominated = options.some(
        (other) =>
          other.cost <= cost &&
          (other.mask & own) === own &&
          (other.cost < cost || (other.mask & left) !== own),
      );
      if (isDominated) continue;
      const rest = cover(left ^ own);
      if (cost + rest.cost < best.cost) best = { cost: cost + rest.cost, chosen: [choice, ...rest.chosen] };
    }
    solved.set(key, best);
    return best;
  };
  return cover(maskOf(elements)).chosen;
}
