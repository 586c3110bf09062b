/**
 * When a Raft with pre-vote and check-quorum must serve under a partial partition. A leader that reaches a majority
 * keeps it, because those voters refuse pre-votes, and any other leader steps down (thesis §6.2 and §9.6). So it is
 * enough that some voter can win an election.
 */
import { certainVoters, isQuorum } from '../../formats/history/configurations.ts';
import type { Membership, NodeId } from '../../formats/history/history.ts';
import type { Component } from '../facts/majorities.ts';
import type { ClusterState } from './cluster-state.ts';
import type { Majority } from './progress-state.ts';

/** Whether some majority is connected pairwise. Its voter with the best log can then win. */
export function hasPairwiseMajority({ nodes, cuts }: Component, inUse: readonly Membership[]): boolean {
  if (!isQuorum(inUse, (node) => nodes.includes(node))) return false;
  const cut = cuts.find((ends) => ends.every((end) => nodes.includes(end)));
  const canDoWithout = (end: NodeId): boolean =>
    hasPairwiseMajority({ nodes: nodes.filter((node) => node !== end), cuts }, inUse);
  return cut?.some(canDoWithout) ?? true;
}

/** Returns the voters that reach a majority directly. */
export function hubsOf(component: Component, inUse: readonly Membership[]): NodeId[] {
  return certainVoters(inUse).filter(
    (hub) => component.nodes.includes(hub) && isQuorum(inUse, (node) => reaches(component, hub, node)),
  );
}

/**
 * Whether the statuses prove that the hub leads, or that a majority would vote for it. They lack the terms of entries,
 * so a longer log proves nothing. But a log of committed entries is a prefix of any log with more of them.
 */
export function canWin(hub: NodeId, { members, cuts }: Majority, cluster: ClusterState): boolean {
  const { statuses, committed, configurations } = cluster;
  const own = statuses.get(hub)?.value.status;
  if (own === undefined) return false;
  const supports = (node: NodeId): boolean => {
    const { term = Infinity, lastLogIndex = Infinity } = statuses.get(node)?.value.status ?? {};
    if (node === hub || (own.role === 'leader' && term <= own.term)) return true;
    const end = committed.get(node) ?? -1;
    return lastLogIndex <= end && end <= Math.min(committed.get(hub) ?? -1, own.lastLogIndex ?? -1);
  };
  return isQuorum(
    configurations.inUse,
    (node) => reaches({ nodes: members, cuts }, hub, node) && supports(node),
  );
}

function reaches({ nodes, cuts }: Component, from: NodeId, to: NodeId): boolean {
  return (
    nodes.includes(to) && (from === to || !cuts.some((ends) => ends.includes(from) && ends.includes(to)))
  );
}
