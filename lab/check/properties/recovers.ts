/** Checks that there is a leader and a successful write after the last fault is healed. */
import { conclude, describeSkip } from '../../support/check-outcome.ts';
import { hasWritten } from '../../formats/history/operations.ts';
import { impairsNodes } from '../../formats/plan/plan.ts';
import { lastLineOf } from '../describe-operation.ts';
import { votersAt, type Facts } from '../facts/facts.ts';
import { inconclusive } from '../finding.ts';
import { requiredProperty, type PropertyOutcome } from '../property.ts';
import { listed, seconds } from '../format.ts';
import { stallsOf } from '../progress/stalls.ts';

export const recovers = requiredProperty('recovers', 'liveness', (facts) => {
  const recover = facts.phases.get('recover');
  if (recover === undefined) return [unhealed];
  const [stall, ...others] = stallsOf(facts, 'recovers');
  if (stall !== undefined) return [stall, ...others];
  const [accepted] = facts.operations
    .filter(({ completion, endNs }) => endNs >= recover.fromNs && hasWritten(completion))
    .toSorted((a, b) => a.endNs - b.endNs);
  if (accepted !== undefined)
    return checkLeaderReported(facts, lastLineOf(accepted), accepted.endNs, recover.fromNs);
  const summary = `No write succeeded after ${describeStart(facts)}, but no stall was confirmed. That needs a running majority, a workload that writes, and a run that is not interrupted.`;
  return [inconclusive('liveness', summary, [recover.index])];
});

const unhealed = inconclusive(
  'liveness',
  'The run ended before all faults were healed, so recovery could not be checked.',
);

/**
 * Describes when the recovery starts: at the last heal, or at the end of the planned duration
 * if the run had no faults.
 */
export function describeStart({ steps }: Facts): string {
  return steps.some(({ fault, struck }) => impairsNodes(fault) && struck !== undefined)
    ? 'the last heal'
    : 'the end of the planned duration';
}

/** Checks that some node reports being the leader. Called only after a write has succeeded. */
export function checkLeaderReported(
  facts: Facts,
  write: number,
  acceptedNs: number,
  healedNs: number,
): PropertyOutcome {
  const later = facts.polls.filter(({ answeredNs }) => answeredNs >= healedNs);
  const took = `A write succeeded ${seconds(acceptedNs - healedNs)} after ${describeStart(facts)}`;
  const leading = later.filter(({ status }) => status.role === 'leader').length;
  const outcome = conclude(
    // Only the contract requires a leader to report its role.
    leading === 0 && facts.progressWithinMs !== undefined ? { writes: 1 } : { 'leader statuses': leading },
    {
      reason: `${took}, but not every voter was polled for its role afterwards`,
      remedy: 'Run longer (test --time).',
    },
  );
  if ('examined' in outcome) return { ...outcome, holds: `${took}.`, events: [write] };
  const voters = votersAt(facts, acceptedNs);
  const wasPolled = (voter: string): boolean =>
    later.some(({ node, askedNs }) => node === voter && askedNs >= acceptedNs);
  if (!voters.every(wasPolled)) return [inconclusive('liveness', describeSkip(outcome.skipped), [write])];
  const summary = `${took}, but no node reported being the leader. Expected role "leader" in the status of one of ${listed(voters)}.`;
  return [{ verdict: 'fail', concern: 'liveness', evidence: { summary, events: [write] } }];
}
