/**
 * Formats the start and end times of the few operations that a report compares, so that their order is
 * visible.
 */
import type { Operation } from '../formats/history/operations.ts';

/** Formats a time since the start of the run. */
export type TimeText = (ns: number) => string;

const decimalsMin = 3;
const decimalsMax = 9;

/**
 * Returns a function that formats times in seconds with three decimals (`4.534 s`). It uses more decimals if
 * they are needed to show that one operation ended before another started.
 */
export function operationTimes(operations: readonly Operation[]): TimeText {
  const moments = operations
    .flatMap(({ startNs, endNs }) => [
      { ns: startNs, isStart: true },
      { ns: endNs, isStart: false },
    ])
    .toSorted((a, b) => a.ns - b.ns);
  let decimals = decimalsMin;
  const text: TimeText = (ns) => `${(ns / 1e9).toFixed(decimals)} s`;
  moments.forEach(({ ns, isStart }, at) => {
    const before = moments[at - 1];
    if (!isStart || before === undefined || before.isStart || before.ns === ns) return;
    while (decimals < decimalsMax && text(before.ns) === text(ns)) decimals += 1;
  });
  return text;
}
