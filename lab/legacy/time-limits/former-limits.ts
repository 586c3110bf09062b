/**
 * Runs that were recorded up to version 0.8 have no progress checks. They keep their verdicts, which came from the time
 * limits in this folder.
 */
import { skippedCheck } from '../../check/check-result.ts';
import type { Facts, Run } from '../../check/facts/facts.ts';
import {
  excused,
  property,
  type Property,
  type PropertyFinding,
  type PropertyOrSkip,
} from '../../check/property.ts';
import { available } from './available.ts';
import { idleJoiners, notCaughtUp } from './catch-up.ts';
import { converges } from './converges.ts';
import { everyVoterCounts } from './every-voter-counts.ts';
import { behindCommit } from './reaches-commit.ts';
import { recovers } from './recovers.ts';
import { slowSnapshot } from './slow-snapshots.ts';
import { stuckChanges } from './stuck-changes.ts';
import type { JudgedRun } from '../../check/verdict.ts';
import { setupOf } from '../../formats/history/setup.ts';

const replaced: Readonly<Record<string, Property>> = {
  available: (facts) =>
    facts.timingSkipped === undefined
      ? available(facts)
      : skippedCheck('available', 'not-applicable', facts.timingSkipped),
  converges,
  recovers,
  'every-voter-counts': everyVoterCounts,
};

/** The time limits within other properties. */
const added: Readonly<Record<string, (facts: Facts) => readonly PropertyFinding[]>> = {
  'status-promises': (facts) => behindCommit(facts).findings,
  membership: (facts) => [...stuckChanges(facts), ...idleJoiners(facts)],
  compaction: notCaughtUp,
};

/** Returns a run that `judge` checks by the rules under which it was recorded. */
export function withFormerLimits(run: Run): JudgedRun {
  return setupOf(run.history).checksProgress === true ? run : { ...run, amend: byFormerLimits };
}

export function byFormerLimits(current: PropertyOrSkip, facts: Facts): PropertyOrSkip {
  const result = replaced[current.name]?.(facts) ?? withAdded(current, facts);
  if (result.outcome !== 'failed' || result.concern !== 'liveness' || facts.stoppedAt !== undefined)
    return result;
  const excuse = slowSnapshot(facts);
  return excuse === undefined ? result : excused(result, excuse);
}

function withAdded(result: PropertyOrSkip, facts: Facts): PropertyOrSkip {
  if (result.outcome === 'skipped' ? result.cause === 'not-applicable' : result.outcome === 'failed')
    return result;
  const [first, ...others] = added[result.name]?.(facts) ?? [];
  return first === undefined ? result : property(result.name, 'liveness', () => [first, ...others])(facts);
}
