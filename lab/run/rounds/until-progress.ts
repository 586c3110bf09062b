import { isUnmet } from '../../check/progress/progress-check.ts';
import { demandFor } from '../progress-checks/watch-for-stalls.ts';
import type { RunContext } from '../run-context.ts';
import { missed, stalled, type Miss } from './miss.ts';

/** The statuses that show whether a hub can win may be outdated for a few polls, as when it has just been elected. */
const statusesWithinMs = 300;
/** A void check shows nothing, and is repeated. Faults that void every check must not hold up the scenario. */
const checksMax = 3;

/** Performs `wait progress`: a progress check under the faults that are active. */
export async function untilProgress(context: RunContext): Promise<Miss | undefined> {
  const { progress } = context;
  const demand = { ...demandFor('read'), isRequested: true } as const;
  const isOwed = (): boolean => progress.tracker.majorityFor(demand) !== undefined;
  for (let checks = 0; checks < checksMax; checks += 1) {
    await context.until(isOwed, statusesWithinMs);
    if (!isOwed()) break;
    const outcome = await progress.check(demand);
    if (outcome !== 'void') return isUnmet(outcome) ? stalled('the majority made no progress') : undefined;
  }
  return missed('no majority was certain to make progress under these faults');
}
