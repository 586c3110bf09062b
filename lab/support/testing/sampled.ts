/** CI runs every test, but an expensive one only with some of its rows. `make test-long ALL=1` runs the others too. */
import { randomInt } from 'node:crypto';

export const runsAll = Boolean(process.env.RAFT_LAB_ALL_ROWS);

/** @param isUsual selects the rows that always run. By default, that is the first. */
export function sampled<const Row>(
  rows: readonly Row[],
  isUsual: (row: Row, index: number) => boolean = (_, index) => index === 0,
): Row[] {
  const usual = rows.filter(isUsual);
  if (usual.length === 0) throw new RangeError('The test has no row that always runs.');
  return runsAll ? [...rows] : usual;
}

/** With `ALL=1`, adds new seeds to the usual ones. Put the seed into the test's name: `FIRST_SEED=N` repeats it. */
export function seeds(usual: readonly number[], fresh: number): number[] {
  const first = Number(process.env.FIRST_SEED ?? '') || randomInt(10_000, 1e9);
  return [...usual, ...Array.from({ length: runsAll ? fresh : 0 }, (_, at) => first + at)];
}
