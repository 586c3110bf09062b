/** Names the rule behind different hashes: a log was forgotten, logs differ, or a node went back to a wrong snapshot. */
import type { Facts } from '../facts/facts.ts';
import type { Poll } from '../facts/polls.ts';
import type { RaftRuleName } from '../invariants/catalogue.ts';

/** The end of the snapshot that the state of a node goes back to: one that it found, or one that it was sent. */
export function restoredUpTo({ pollsByNode }: Facts, { node, life, status }: Poll): number {
  const { snapshotsInstalled } = status;
  const first = pollsByNode
    .get(node)
    ?.find((poll) => poll.life === life && poll.status.snapshotsInstalled === snapshotsInstalled);
  return first?.status.snapshotIndex ?? 0;
}

/** Whether most nodes that had applied an entry were without it when they were started again. */
function isForgotten({ pollsByNode }: Facts, index = Infinity): boolean {
  const kept = [...pollsByNode.values()].flatMap((polls) => {
    const applied = polls.findIndex(({ status }) => (status.appliedIndex ?? 0) >= index);
    const again = polls.slice(applied).find(({ life = 0 }) => life > (polls[applied]?.life ?? Infinity));
    return again === undefined ? [] : [(again.status.lastLogIndex ?? Infinity) >= index];
  });
  return kept.filter((isKept) => !isKept).length > kept.length / 2;
}

/** @param pair the first two answers that differ */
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
  // Nothing was applied since.
  const isSnapshotItself = ({ status }: Poll): boolean => status.appliedIndex === status.snapshotIndex;
  return restored.some((poll) => isSnapshotItself(poll) && isAlone(poll))
    ? 'snapshots-are-whole'
    : 'equal-applied-hash';
}
