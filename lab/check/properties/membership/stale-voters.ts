/** Reports a stall that the lab found before the run, when it replaced a follower to check the store's adapter. */
import type { Facts } from '../../facts/facts.ts';
import type { PropertyFinding } from '../../finding.ts';
import { listed } from '../../format.ts';

export function stallInAdapterCheck({ changeStall, history }: Facts): PropertyFinding[] {
  if (changeStall === undefined) return [];
  const { voters, majority, exchanges, logs } = changeStall;
  const evidence = {
    summary: `After a follower was replaced, the store listed the voters ${listed(voters)}, but the majority ${listed(majority)} accepted no write without the others. The store may still count its old voters.`,
    events: history.flatMap(({ f, index }) => (f === 'setup' ? index : [])),
    details: [
      ...exchanges,
      'If the new node is only a learner, the adapter needs members.promote and list.isLearner.',
      'This happened in the check of the adapter, before this run. Its logs are in',
      `  ${logs}`,
    ],
    signature: 'stall: new voters',
  };
  return [{ verdict: 'fail', concern: 'liveness', evidence }];
}
