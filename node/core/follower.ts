/** How a follower handles messages from its leader (Raft §5.3, §7). */
import { assert } from './assert.ts';
import { commitTo } from './commit.ts';
import type { LogIndex, NodeId } from './ids.ts';
import type { Append, Heartbeat, LeaderMessage } from './messages.ts';
import { becomeFollower, resetElectionTimer } from './roles.ts';
import { onSnapshotChunk } from './snapshots.ts';
import type { Follower, State } from './state.ts';

/** Handles a message from the leader of the current term. A candidate reverts to follower. */
export function followerReceives(state: State, from: NodeId, message: LeaderMessage): void {
  const follower = recordLeaderContact(state, from);
  switch (message.kind) {
    case 'append':
      onAppend(state, follower, from, message);
      return;
    case 'heartbeat':
      onHeartbeat(state, follower, from, message);
      return;
    case 'snapshot-chunk':
      onSnapshotChunk(state, follower, from, message);
      return;
  }
}

function recordLeaderContact(state: State, leader: NodeId): Follower {
  state.leaderSilence = 0;
  if (state.role.kind !== 'follower' || state.leader !== leader) {
    return becomeFollower(state, state.term, leader);
  }
  resetElectionTimer(state);
  return state.role;
}

function onAppend(state: State, follower: Follower, from: NodeId, append: Append): void {
  const { previous, entries } = append;
  // The leader has every entry that is committed here, so the logs can differ only after the commit index.
  const agrees =
    previous.index < state.commit || state.rules.agrees(state.log.termAt(previous.index), previous.term);
  if (!agrees) {
    // The hint tells the leader how far back to retry. See `Log.agreesAtMost` for an example.
    const index = state.log.agreesAtMost(previous);
    const hint = { index, term: state.log.termAt(index) ?? 0 };
    state.outbox.send(from, { kind: 'append-reject', term: state.term, rejected: previous.index, hint });
    return;
  }
  for (const entry of entries) {
    if (entry.index <= state.log.base.index) continue;
    const held = state.log.termAt(entry.index);
    if (held !== undefined) {
      if (!state.rules.conflicts(held, entry.term)) continue;
      truncate(state, entry.index);
    }
    state.log.append(entry);
  }
  // Acknowledge the append only if it has entries, or proves that more of the log matches the leader's. Any
  // other append only advances the commit index.
  if (entries.length > 0 || previous.index > follower.verified) follower.owesAck = true;
  follower.verified = Math.max(follower.verified, state.commit, previous.index + entries.length);
  commitFrom(state, follower, append.commit);
}

function truncate(state: State, from: LogIndex): void {
  assert(
    from > state.commit,
    `no committed entry is truncated (index ${from}, commit index ${state.commit})`,
    'leader-completeness',
  );
  state.log.truncate(from);
  state.durability.truncated(from);
}

function onHeartbeat(state: State, follower: Follower, from: NodeId, heartbeat: Heartbeat): void {
  commitFrom(state, follower, heartbeat.commit);
  state.outbox.send(from, {
    kind: 'heartbeat-ack',
    term: state.term,
    round: heartbeat.round,
    matched: Math.min(follower.verified, state.durability.index),
    missing: heartbeat.sent.index > follower.verified,
  });
}

/**
 * Advances the commit index toward the leader's, but only over entries that are known to match the leader's
 * log. Later entries may be left over from another leader.
 */
function commitFrom(state: State, follower: Follower, leaderCommit: LogIndex): void {
  commitTo(state, state.rules.followerCommit(leaderCommit, follower.verified, state.log.lastIndex));
}

/**
 * Sends one acknowledgement for all appends received since the last `takeEffects` call. The acknowledgement
 * is held back until the appended entries are persisted.
 */
export function acknowledge(state: State, follower: Follower): void {
  if (!follower.owesAck || state.leader === null) return;
  follower.owesAck = false;
  state.outbox.sendWhenDurable(state.leader, {
    kind: 'append-ack',
    term: state.term,
    matched: follower.verified,
  });
}
