/**
 * Runs that were recorded up to version 0.8 have no progress checks. They keep their verdicts, which came from the time
 * limits in this folder.
 */
import type { Facts, Run } from '../../check/facts/facts.ts';
import {
  property,
  type PropertyFinding,
  type PropertyResult,
  type UnjudgedProperty,
  type Property,
  skippedProperty,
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
import { isViolated } from '../../check/judged-by.ts';
import { setupOf } from '../../formats/history/setup.ts';

type Result = PropertyResult | UnjudgedProperty;

const replaced: Readonly<Record<string, Property>> = {
  available: (facts) =>
    facts.timingSkipped === undefined
      ? available(facts)
      : skippedProperty('available', facts.timingSkipped, 'not-applicable'),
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

export function byFormerLimits(current: Result, facts: Facts): Result {
  const result = replaced[current.name]?.(facts) ?? withAdded(current, facts);
  if (!isViolated(result) || result.concern !== 'liveness' || facts.stoppedAt !== undefined) return result;
  const excuse = slowSnapshot(facts);
  return excuse === undefined
    ? result
    : { ...result, verdict: 'undecided', evidence: [excuse, ...result.evidence] };
}

function withAdded(result: Result, facts: Facts): Result {
  if ('verdict' in result ? result.verdict === 'fail' : result.kind === 'not-applicable') return result;
  const [first, ...others] = added[result.name]?.(facts) ?? [];
  return first === undefined ? result : property(result.name, 'liveness', () => [first, ...others])(facts);
}
