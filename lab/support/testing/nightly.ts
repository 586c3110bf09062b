/** Separates the tests that run for every change from their exhaustive repetitions (`make test-nightly`). */

export const isNightly = process.env.RAFT_LAB_NIGHTLY === '1';

/** Returns all rows of a test table in the nightly run, and otherwise the first `count` or those that are selected. */
export function sample<Row>(
  rows: readonly Row[],
  selection: number | ((row: Row, at: number) => boolean),
): Row[] {
  const isSelected = typeof selection === 'number' ? (_: Row, at: number) => at < selection : selection;
  const selected = rows.filter(isSelected);
  if (selected.length === 0 && rows.length > 0) throw new Error('The sample selects no row of its table.');
  return isNightly ? [...rows] : selected;
}
