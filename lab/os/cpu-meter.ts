import { hasLinuxFacilities } from '../support/linux-facilities.ts';
import type { ProcessStat } from './proc.ts';
import { ProcessSearch, type ProcessTest } from './process-search.ts';

/**
 * Returns a function that gives the CPU time that the matching processes and their descendants have used since its
 * previous call. That is a lower bound: a process counts only if both calls found it. Only Linux can measure it.
 */
export function cpuMeter(matches: (stat: ProcessStat) => boolean): (() => number) | undefined {
  if (!hasLinuxFacilities()) return undefined;
  const counts: ProcessTest = (stat, found) => found.has(stat.parent) || matches(stat);
  const read = (): ReadonlyMap<number, number> => {
    const search = new ProcessSearch(counts, counts);
    return new Map(search.sample().map(({ pid, cpuMs }) => [pid, cpuMs]));
  };
  let last = read();
  return () => {
    const before = last;
    last = read();
    return [...last].reduce((sum, [pid, ms]) => sum + Math.max(0, ms - (before.get(pid) ?? ms)), 0);
  };
}
