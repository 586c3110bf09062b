/** Changes are granted or refused cleanly, new voters serve, and nodes outside disturb nobody (Raft §6). */
import type { Facts } from '../../facts/facts.ts';
import { allOf, notApplicable, property } from '../../property.ts';
import { withoutChange, withoutChanges } from '../skips.ts';
import { counted, seconds } from '../../words.ts';
import { idleJoiners, votersNeverReached } from './joiners.ts';
import { outsidersFaults, watchedNs } from './outsiders.ts';
import { neverGranted } from './stuck-changes.ts';
import { grantedOtherwise, inForceThoughRefused } from './wrong-answers.ts';

export const membership = property('membership', 'liveness', (facts) => {
  const unchanged = withoutChanges(facts);
  if (unchanged !== undefined) return notApplicable(unchanged);
  const checks = {
    'granted-as-requested': grantedOtherwise(facts),
    'refused-stays-refused': inForceThoughRefused(facts),
    'catch-up-before-vote': votersNeverReached(facts),
    completes: neverGranted(facts),
    'new-voters-apply': idleJoiners(facts),
    'non-members': outsidersFaults(facts),
  };
  return {
    ...allOf(checks, withoutChange(facts, 'no membership change had a known outcome')),
    holds: summaryOf(facts),
  };
});

/** How much there was to judge. */
function summaryOf(facts: Facts): string {
  const { committed, tries } = facts;
  const count = (type: 'fail' | 'info'): number =>
    tries.filter(({ completion }) => (completion?.type ?? 'info') === type).length;
  const kinds = counted(committed.flatMap((change) => change.kinds)).join(', ');
  return (
    `${committed.length} changes were committed (${kinds || 'none'}); ${count('fail')} requests were refused and ${count('info')} are of unknown outcome. ` +
    `For ${seconds(watchedNs(facts))} a node outside the configuration could have disturbed the others.`
  );
}
