/**
 * Checks that a node never goes back to an older configuration after applying a newer one, not even when it
 * restores a snapshot.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Facts } from '../../facts/facts.ts';
import { committedConfiguration, successivePolls, type Poll } from '../../facts/polls.ts';
import { violation } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { withoutChange, withoutChanges, withoutFeature } from '../skips.ts';
import { seconds } from '../../format.ts';
import { outdatedLists } from './listed-configuration.ts';

/** Finds, for each node, the first status that shows the node going back to an older configuration. */
export function forgottenConfigurations(facts: Facts): Check {
  const { features, polls, pollsByNode } = facts;
  if (!facts.guarantees.reportsExactStatus) return outdatedLists(facts);
  if (!features.has('snapshot'))
    return { findings: [], skipped: withoutChanges(facts) ?? withoutFeature('snapshot', facts) };
  const committed = new Map<number, Poll>();
  for (const poll of polls) {
    const index = committedConfiguration(poll.status)?.index;
    if (index !== undefined && !committed.has(index)) committed.set(index, poll);
  }
  const latestFirst = [...committed].toSorted(([one], [other]) => other - one);
  let compared = 0;
  const findings = [...pollsByNode.values()].flatMap((nodePolls) => {
    for (const [before, after] of successivePolls(nodePolls)) {
      // Take the applied index from one status, and the configuration from a later one. The fields of a
      // single status can be inconsistent, because a node need not update them atomically.
      const { appliedIndex = -1 } = before.status;
      const { voters = [], configIndex = Infinity } = after.status;
      if (voters.length === 0 || after.askedNs < before.answeredNs) continue;
      const applied = latestFirst.find(([index]) => index <= appliedIndex);
      if (applied === undefined || configIndex === Infinity) continue;
      if (applied[0] > 0) compared += 1;
      if (configIndex >= applied[0]) continue;
      const [index, witness] = applied;
      return violation({
        summary: `Expected ${after.node} to have the configuration at index ${index}, which ${witness.node} reported as committed at ${seconds(witness.answeredNs)}. It had applied up to index ${appliedIndex} at ${seconds(before.answeredNs)}, but still reported the configuration at index ${configIndex} at ${seconds(after.answeredNs)}.`,
        ...((before.status.snapshotIndex ?? 0) >= index && { rule: 'snapshots-are-whole' as const }),
        events: [witness.index, before.index, after.index].toSorted((a, b) => a - b),
        fields: ['commitIndex', 'appliedIndex', 'configIndex'],
      });
    }
    return [];
  });
  const noneApplied = withoutChange(facts, 'no node was seen to apply a committed configuration');
  return { findings, ...conclude({ 'configuration statuses': compared }, noneApplied) };
}
