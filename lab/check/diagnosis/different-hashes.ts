/** Names the rule that explains different state hashes: a lost log, diverging logs, or a faulty snapshot. */
import type { Facts } from '../facts/facts.ts';
import type { Poll } from '../facts/polls.ts';
import type { RaftRuleName } from '../rules/rules.ts';

/**
 * Returns the index of the snapshot that the node's state is based on, or 0 if there is none. The node either
 * loaded that snapshot at startup or received it from a leader.
 */
export function restoredUpTo({ pollsByNode }: Facts, { node, life, status }: Poll): number {
  const { snapshotsInstalled } = status;
  const first = pollsByNode
    .get(node)
    ?.find((poll) => poll.life === life && poll.status.snapshotsInstalled === snapshotsInstalled);
  return first?.status.snapshotIndex ?? 0;
}

/**
 * Returns whether the entry at `index` was lost in restarts. Only nodes that applied the entry and then
 * restarted are considered. The entry counts as lost if more than half of them no longer have it.
 */
function isForgotten({ pollsByNode }: Facts, index = Infinity): boolean {
  const kept = [...pollsByNode.values()].flatMap((polls) => {
    const applied = polls.findIndex(({ status }) => (status.appliedIndex ?? 0) >= index);
    const again = polls.slice(applied).find(({ life = 0 }) => life > (polls[applied]?.life ?? Infinity));
    return again === undefined ? [] : [(again.status.lastLogIndex ?? Infinity) >= index];
  });
  return kept.filter((isKept) => !isKept).length > kept.length / 2;
}

/**
 * Returns the rule that explains why two nodes have different state hashes at the same applied index.
 * @param pair the first two statuses that show this difference
 */
export function ruleOfDifferentHashes(facts: Facts, pair: readonly [Poll, Poll]): RaftRuleName {
  if (isForgotten(facts, pair[0].status.appliedIndex)) return 'log-remembered';
  const restored = pair.filter((poll) => restoredUpTo(facts, poll) > 0);
  if (restored.length === 0) return 'committed-never-changes';
  const isAlone = ({ node, status }: Poll): boolean =>
    !facts.polls.some(
      (other) =>
        other.node !== node &&
        other.status.appliedIndex === status.appliedIndex &&
        other.status.appliedHash === status.appliedHash,
    );
  // If these indexes are equal, the node has applied nothing since the snapshot, so its hash is the
  // snapshot's.
  const isSnapshotItself = ({ status }: Poll): boolean => status.appliedIndex === status.snapshotIndex;
  return restored.some((poll) => isSnapshotItself(poll) && isAlone(poll))
    ? 'snapshots-are-whole'
    : 'equal-applied-hash';
}
