/** Queries of the core's state that several variants share. */
import type { NodeId } from '../core/ids.ts';
import type { Progress } from '../core/progress.ts';
import type { State } from '../core/state.ts';

/** Returns the leader's view of a peer. Undefined if this node is not the leader, or the peer is no member. */
export function progressOf({ role }: State, peer: NodeId): Progress | undefined {
  return role.kind === 'leader' ? role.progress.get(peer) : undefined;
}

/** Returns the leader's view of the peers whose logs it has matched. Empty if this node is not the leader. */
export function replicatingPeers({ role }: State): readonly Progress[] {
  if (role.kind !== 'leader') return [];
  return [...role.progress.values()].filter(({ state }) => state === 'replicate');
}
