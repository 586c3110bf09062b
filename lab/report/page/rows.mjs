/** Rows in the order of time, as `trace-data.ts` packs them. */

/** A packed column holds the difference of each number to the one before it. */
export function unpackedRows(columns) {
  const names = Object.keys(columns);
  const row = Object.fromEntries(names.map((name) => [name, 0]));
  return (columns[names[0]] ?? []).map((_, at) => {
    for (const name of names) row[name] += columns[name][at];
    return { ...row };
  });
}

/** The trace of a node, with times in microseconds, as everywhere on the page. */
export function unpackedTrace(trace) {
  const timed = ({ ms = [], ...columns }) => unpackedRows({ us: ms.map((step) => step * 1_000), ...columns });
  const rows = Object.fromEntries(Object.entries(trace).map(([name, columns]) => [name, timed(columns)]));
  // The last row before each change of the term, or each deletion.
  const turns = rows.ends.filter(({ term }, at) => term !== rows.ends[at + 1]?.term);
  return { ...rows, turns };
}

/** The place of the first row for which it holds; it must hold for all that follow. */
export function firstPlace(rows, holds) {
  let low = 0;
  let high = rows.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (holds(rows[middle])) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** The last row by then, or undefined. */
export function latestRow(rows, us) {
  return rows[firstPlace(rows, (row) => row.us > us) - 1];
}
