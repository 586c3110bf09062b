/** The line `fill`: a further clerk makes the log longer, on a healthy cluster. */
import type { ClockedCluster } from '../clocked-cluster.ts';
import { runUntil } from '../healed.ts';
import { backgroundKey } from './clerk-call.ts';
import type { Clerks } from './clerks.ts';

/** Stops at the first snapshot. Returns whether each write has returned. */
export async function fillLog(cluster: ClockedCluster, clerks: Clerks, count: number): Promise<boolean> {
  const clerk = clerks.count + 1;
  for (let done = 0; done < count && !cluster.hasCompacted; done++) {
    const call = clerks.pendingOf(clerk) ?? clerks.begin(clerk, { f: 'put', key: backgroundKey });
    if (!(await runUntil(cluster, () => call.result !== undefined))) return false;
  }
  return true;
}
