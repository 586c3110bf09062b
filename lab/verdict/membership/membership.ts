/** Changes are granted or refused cleanly, new voters serve, and nodes outside disturb nobody (Raft §6). */
import type { Facts } from '../facts/facts.ts';
import { property } from '../property.ts';
import { counted, seconds } from '../words.ts';
import { idleJoiners, votersNeverReached } from './joiners.ts';
import { outsidersFaults, watchedNs } from './outsiders.ts';
import { neverGranted } from './stuck-changes.ts';
import { grantedOtherwise, inForceThoughRefused } from './wrong-answers.ts';

export const membership = property('membership', 'liveness', (facts) => {
  const { goals, polls, features } = facts;
  if (goals.length === 0)
    return {
      notJudged:
        polls.length === 0 || features.has('membership')
          ? 'no other configuration was asked for in this run'
          : 'no node lists the feature "membership"',
    };
  const findings = [
    ...grantedOtherwise(facts),
    ...inForceThoughRefused(facts),
    ...votersNeverReached(facts),
    ...neverGranted(facts),
    ...idleJoiners(facts),
    ...outsidersFaults(facts),
  ];
  return findings.length > 0 ? findings : { holds: summaryOf(facts) };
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
