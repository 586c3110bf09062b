import type { ProgressDemand } from '../../formats/history/history.ts';
import { waitFactorMax } from '../../support/overload.ts';
import type { RunContext } from '../run-context.ts';
import { isUnmet } from './progress-checker.ts';

/** If the attempts still fail after this many checks that were met, a further one would show nothing new. */
const checksMax = 3;

/**
 * Repeats `attempt` until it returns true. If that takes long, a progress check decides whether to go on.
 * @returns `missed` if the lab gave up without an unmet check, for example because no majority is connected
 */
export async function retryUntilStall(
  context: RunContext,
  demand: ProgressDemand,
  attempt: () => Promise<boolean>,
): Promise<'done' | 'stalled' | 'missed'> {
  const { progress, clock, signal, recoveryLimitMs } = context;
  const timer = (): (() => boolean) => context.fairTime(recoveryLimitMs, waitFactorMax * recoveryLimitMs);
  let [sinceNs, hasTime] = [clock.nowNs(), timer()];
  for (let checks = 0; !signal.aborted;) {
    if (await attempt()) return 'done';
    if (progress.current === undefined && clock.nowNs() - sinceNs < progress.patienceMs * 1e6) continue;
    if (checks === checksMax) break;
    // Concurrent callers share one check.
    const outcome = await (progress.current ?? progress.check(demand));
    if (isUnmet(outcome)) return 'stalled';
    if (outcome === 'met') [checks, sinceNs, hasTime] = [checks + 1, clock.nowNs(), timer()];
    else if (!hasTime()) break;
  }
  return 'missed';
}
