/** A node knows every configuration that it has applied, also one that it found in a snapshot. */
import { conclude } from '../../../support/check-outcome.ts';
import type { Facts } from '../../facts/facts.ts';
import { committedConfiguration, successivePolls, type Poll } from '../../facts/polls.ts';
import { violation, type Check } from '../../property.ts';
import { withoutChange, withoutChanges, withoutFeature } from '../skips.ts';
import { seconds } from '../../words.ts';

/** For each node, the first time that it goes by a configuration before one that it has applied. */
export function forgottenConfigurations(facts: Facts): Check {
  const { features, polls, pollsByNode } = facts;
  // A system that is spoken to in its own API has no such feature, and its configurations no place in the
  // log: the lab numbers them.
  if (!features.has('snapshot'))
    return { findings: [], skipped: withoutChanges(facts) ?? withoutFeature('snapshot') };
  const committed = new Map<number, Poll>();
  for (const poll of polls) {
    const index = committedConfiguration(poll.status)?.index;
    if (index !== undefined && !committed.has(index)) committed.set(index, poll);
  }
  const latestFirst = [...committed].toSorted(([one], [other]) => other - one);
  let compared = 0;
  const findings = [...pollsByNode.values()].flatMap((answers) => {
    for (const [before, after] of successivePolls(answers)) {
      // A node may change the fields of its status one after the other. So the applied index is taken from an
      // earlier answer than the configuration.
      const { appliedIndex = -1 } = before.status;
      const { voters = [], configIndex = Infinity } = after.status;
      if (voters.length === 0 || after.askedNs < before.answeredNs) continue;
      const applied = latestFirst.find(([index]) => index <= appliedIndex);
      if (applied === undefined || configIndex === Infinity) continue;
      if (applied[0] > 0) compared += 1;
      if (configIndex >= applied[0]) continue;
      const [index, witness] = applied;
      return violation({
        summary: `Expected ${after.node} to know the configuration at index ${index}, which ${witness.node} called committed at ${seconds(witness.answeredNs)}: it had applied everything up to ${appliedIndex} at ${seconds(before.answeredNs)}, and went by the one at index ${configIndex} at ${seconds(after.answeredNs)}.`,
        ...((before.status.snapshotIndex ?? 0) >= index && { rule: 'snapshots-are-whole' as const }),
        events: [witness.index, before.index, after.index].toSorted((a, b) => a - b),
      });
    }
    return [];
  });
  const noneApplied = withoutChange(facts, 'no node was seen to apply a committed configuration');
  return { findings, ...conclude({ 'configuration statuses': compared }, noneApplied) };
}
