/** Finds the new voters, and the nodes in need of a snapshot, that did not catch up in a fault-free interval. */
import { late, type PropertyFinding } from '../../check/property.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { graceNs } from '../../check/facts/fault-free.ts';
import { hasCaughtUp, laggingNodes, pollsSince } from '../../check/properties/compaction.ts';
import { joinsIn } from '../../check/properties/membership/joiners.ts';
import { lateUnlessProgressing } from './slow-progress.ts';
import { seconds } from '../../check/format.ts';

export function idleJoiners(facts: Facts): PropertyFinding[] {
  return joinsIn(facts).flatMap(({ node, atNs, committed }) => {
    const interval = facts.settled.find(
      ({ configuration, nodes, fromNs, toNs }) =>
        configuration.voters.includes(node) &&
        nodes.includes(node) &&
        toNs - Math.max(fromNs, atNs) >= graceNs(facts),
    );
    if (interval === undefined) return [];
    const polls =
      facts.pollsByNode
        .get(node)
        ?.filter(({ askedNs, answeredNs }) => askedNs >= atNs && answeredNs <= interval.toNs) ?? [];
    const last = polls.at(-1);
    if (last?.status.appliedIndex === undefined) return [];
    if (polls.some(({ status }) => (status.appliedIndex ?? 0) >= committed)) return [];
    const fromNs = Math.max(interval.fromNs, atNs);
    const summary =
      `Expected ${node}, a voter since ${seconds(atNs)}, to apply the entries committed by then (up to index ${committed}), but at ${seconds(last.answeredNs)}, ` +
      `after ${seconds(interval.toNs - fromNs)} without faults, it had applied only up to index ${last.status.appliedIndex}.`;
    const measured = { fromNs, toNs: interval.toNs };
    return [
      lateUnlessProgressing(facts, [node], measured, graceNs(facts), { summary, events: [last.index] }),
    ];
  });
}

export function notCaughtUp(facts: Facts): PropertyFinding[] {
  return laggingNodes(facts).flatMap((lagging) => {
    const { node, healedNs, index, lastLogIndex, compacted } = lagging;
    if (hasCaughtUp(facts, lagging)) return [];
    // The node is only required to catch up if it was a voter during a long enough fault-free interval.
    const interval = facts.settled.find(
      ({ configuration, fromNs, toNs }) =>
        configuration.voters.includes(node) && toNs - Math.max(fromNs, healedNs) >= graceNs(facts),
    );
    const last = pollsSince(facts, node, healedNs).at(-1);
    if (interval === undefined || last?.status.appliedIndex === undefined) return [];
    const summary =
      `Expected ${node} to catch up through a snapshot, since its log ended at index ${lastLogIndex} and the other voters had compacted up to ${compacted}. Its partition was healed ` +
      `at ${seconds(healedNs)}, but at ${seconds(last.answeredNs)} it had applied only up to index ${last.status.appliedIndex}.`;
    const measured = { fromNs: Math.max(interval.fromNs, healedNs), toNs: interval.toNs };
    return [late(facts, measured, graceNs(facts), { summary, events: [index, last.index] })];
  });
}
