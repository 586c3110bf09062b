/** Seeded randomness for generated histories. */

/** Returns a random integer in `[0, below)`. */
export type Draw = (below: number) => number;

/** Returns a deterministic random source (mulberry32). */
export function seededDraw(seed: number): Draw {
  let state = seed | 0;
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32) * below);
  };
}

/** Returns true with a probability of `percent` percent. */
export function chance(draw: Draw, percent: number): boolean {
  return draw(100) < percent;
}
