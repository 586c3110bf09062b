import { isSleeping, type ProcessStat } from './proc.ts';
import { ProcessSearch, type ProcessTest } from './process-search.ts';

/** Whether the matching processes and their descendants all sleep now. False if there are none, as without Linux. */
export function areAsleep(matches: (stat: ProcessStat) => boolean): boolean {
  const counts: ProcessTest = (stat, found) => found.has(stat.parent) || matches(stat);
  const processes = new ProcessSearch(counts, counts).find();
  return processes.length > 0 && processes.every(isSleeping);
}
