/** The most nodes of a run, including its spares. */
export const nodesMax = 16;
/** Leaves room for one spare. */
export const votersMax = 15;

/** Returns the names n1, n2, and so on. */
export function numberedNodes(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `n${at + 1}`);
}

export function isNumberedNode(name: string): boolean {
  return /^n\d+$/.test(name);
}

/** Returns how many nodes can fail in a cluster of `size` nodes while a majority remains. */
export function largestMinority(size: number): number {
  return Math.floor((size - 1) / 2);
}
