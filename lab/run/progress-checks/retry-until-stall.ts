import type { ProgressDemand } from '../../formats/history/history.ts';
import { waitFactorMax } from '../../support/overload.ts';
import type { RunContext } from '../run-context.ts';
import { isUnmet } from '../../check/progress/progress-check.ts';

/** If the attempts still fail after this many checks that were met, a further one would show nothing new. */
const checksMax = 3;

/**
 * Repeats `attempt` until it returns true. If that takes long, a progress check decides whether to go on.
 * @returns whether the wait timed out, because the cluster has stalled or no majority is connected
 */
export async function retryUntilStall(
  context: RunContext,
  demand: ProgressDemand,
  attempt: () => Promise<boolean>,
): Promise<boolean> {
  const { progress, clock, signal, recoveryLimitMs } = context;
  const timer = (): (() => boolean) => context.fairTime(recoveryLimitMs, waitFactorMax * recoveryLimitMs);
  let [sinceNs, hasTime] = [clock.nowNs(), timer()];
  for (let checks = 0; !signal.aborted;) {
    if (await attempt()) break;
    if (progress.current === undefined && clock.nowNs() - sinceNs < progress.suspicionMs * 1e6) continue;
    if (checks === checksMax) break;
    // Concurrent callers share one check.
    const outcome = await (progress.current ?? progress.check(demand));
    if (isUnmet(outcome)) return true;
    if (outcome === 'met') [checks, sinceNs, hasTime] = [checks + 1, clock.nowNs(), timer()];
    else if (!hasTime()) return true;
  }
  return false;
}
