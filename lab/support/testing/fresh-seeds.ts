import { randomInt } from 'node:crypto';

/** Returns new seeds for a soak test. Put the seed into the test's name: `make test-soak FIRST_SEED=N` repeats it. */
export function freshSeeds(length: number): number[] {
  const first = Number(process.env.FIRST_SEED ?? '') || randomInt(10_000, 1e9);
  return Array.from({ length }, (_, at) => first + at);
}
