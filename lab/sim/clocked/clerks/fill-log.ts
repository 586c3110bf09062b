/** The line `fill`: a further clerk makes the log longer, on a healthy cluster. */
import type { ClockedExecutor } from '../executor.ts';
import { runUntil } from '../healed.ts';
import { backgroundKey } from './clerk-call.ts';
import type { Clerks } from './clerks.ts';

/** Stops at the first snapshot. Returns whether each write has returned. */
export async function fillLog(executor: ClockedExecutor, clerks: Clerks, count: number): Promise<boolean> {
  const clerk = clerks.count + 1;
  for (let done = 0; done < count && !executor.hasCompacted; done++) {
    const call = clerks.pendingOf(clerk) ?? clerks.begin(clerk, { f: 'put', key: backgroundKey });
    if (!(await runUntil(executor, () => call.result !== undefined))) return false;
  }
  return true;
}
