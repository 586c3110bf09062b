/** The times of a few operations that evidence compares. */
import type { Operation } from '../formats/history/operations.ts';

/** A moment since the run began, in words. */
export type TimeText = (ns: number) => string;

const decimalsMin = 3;
const decimalsMax = 9;

/** `4.534 s`: milliseconds, or enough decimals to read which operation ended before another one began. */
export function operationTimes(operations: readonly Operation[]): TimeText {
  const moments = operations
    .flatMap(({ startNs, endNs }) => [
      { ns: startNs, begins: true },
      { ns: endNs, begins: false },
    ])
    .toSorted((a, b) => a.ns - b.ns);
  let decimals = decimalsMin;
  const text: TimeText = (ns) => `${(ns / 1e9).toFixed(decimals)} s`;
  moments.forEach(({ ns, begins }, at) => {
    const before = moments[at - 1];
    if (!begins || before === undefined || before.begins || before.ns === ns) return;
    while (decimals < decimalsMax && text(before.ns) === text(ns)) decimals += 1;
  });
  return text;
}
