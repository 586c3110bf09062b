/**
 * Checks that membership changes succeed or fail cleanly, that new voters catch up, and that non-members do
 * not disrupt the cluster (Raft §6).
 */
import type { Facts } from '../../facts/facts.ts';
import { allOf, property } from '../../property.ts';
import { unlessGuaranteed, withoutChange, withoutChanges } from '../skips.ts';
import { counted, seconds } from '../../format.ts';
import { caughtUpJoiners, votersNeverReached } from './joiners.ts';
import { nonMemberViolations, watchedNs } from './non-members.ts';
import { wrongConfigurations, committedDespiteRejection } from './change-responses.ts';
import { stallInAdapterCheck } from './stale-voters.ts';
import { conclude } from '../../../support/check-outcome.ts';
import { stallsOf } from '../../progress/stalls.ts';

export const membership = property('membership', 'liveness', (facts) => {
  const unchanged = withoutChanges(facts);
  const before = stallInAdapterCheck(facts);
  if (unchanged !== undefined) return { skipped: unchanged, skipCause: 'not-applicable', findings: before };
  const unbound = unlessGuaranteed(facts, 'completesAdminRequests');
  const changes = facts.goals.filter(({ tries }) =>
    tries.some(({ completion }) => completion?.type === 'ok'),
  ).length;
  const checks = {
    'granted-as-requested': wrongConfigurations(facts),
    'refused-stays-refused': unbound ?? committedDespiteRejection(facts),
    'catch-up-before-vote': unbound ?? votersNeverReached(facts),
    completes: {
      findings: [...before, ...stallsOf(facts, 'membership')],
      ...conclude({ changes }, withoutChange(facts, 'no membership change succeeded')),
    },
    'new-voters-apply': caughtUpJoiners(facts),
    'non-members': unlessGuaranteed(facts, 'runsAsNonMember') ?? nonMemberViolations(facts),
  };
  return {
    ...allOf(checks, withoutChange(facts, 'no membership change had a known outcome')),
    holds: summaryOf(facts),
  };
});

/** Returns the summary that is shown if the check passes. It says how much was checked. */
function summaryOf(facts: Facts): string {
  const { committed, tries } = facts;
  const count = (type: 'fail' | 'info'): number =>
    tries.filter(({ completion }) => (completion?.type ?? 'info') === type).length;
  const kinds = counted(committed.flatMap((change) => change.kinds)).join(', ');
  return (
    `${committed.length} changes were committed (${kinds || 'none'}); ${count('fail')} requests were rejected and ${count('info')} had an unknown outcome.` +
    (facts.guarantees.runsAsNonMember
      ? ` Non-members were observed for ${seconds(watchedNs(facts))} without disrupting the cluster.`
      : '')
  );
}
