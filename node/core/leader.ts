/** How a leader handles ticks and the responses of its peers (Raft §5.3, thesis §6.2). */
import { assert } from './assert.ts';
import { maybeCommit } from './commit.ts';
import type { LogIndex, NodeId } from './ids.ts';
import type { AppendReject, HeartbeatAck, PeerResponse, SnapshotAck } from './messages.ts';
import type { Progress } from './progress.ts';
import { countVotes } from './quorum.ts';
import { becomeFollower } from './roles.ts';
import { broadcastHeartbeat } from './sending.ts';
import type { Leader, State } from './state.ts';

export function leaderReceives(state: State, leader: Leader, from: NodeId, message: PeerResponse): void {
  const progress = leader.progress.get(from);
  // Ignore responses from a node that was removed.
  if (progress === undefined) return;
  progress.active = true;
  switch (message.kind) {
    case 'append-ack':
      onMatched(state, leader, progress, message.matched);
      return;
    case 'append-reject':
      onAppendReject(state, progress, message);
      return;
    case 'heartbeat-ack':
      onHeartbeatAck(state, leader, progress, message);
      return;
    case 'snapshot-ack':
      onSnapshotAck(progress, message);
      return;
  }
}

/** Handles a peer's acknowledgement that it has persisted the leader's entries up to index `matched`. */
function onMatched(state: State, leader: Leader, progress: Progress, matched: LogIndex): void {
  assert(
    matched <= state.log.lastIndex,
    () => `a peer's match index (${matched}) is at most the leader's last index`,
  );
  const advanced = progress.matched(matched);
  if (progress.state !== 'replicate' && matched >= progress.match && matched >= state.log.base.index) {
    // The logs match at `matched`, so pipelined replication can start from there.
    progress.replicate();
  } else if (progress.sending !== null && matched >= progress.sending.snapshot.base.index) {
    // The peer has installed the snapshot, but the leader's log was compacted further in the meantime, so the
    // peer needs a newer snapshot.
    progress.probe(matched + 1);
  }
  if (advanced) maybeCommit(state, leader);
}

/**
 * Handles a rejected append. Finds the last entry at which the two logs could still match, and resumes
 * sending after that entry. `Log.agreesAtMost` has an example.
 */
function onAppendReject(state: State, progress: Progress, { rejected, hint }: AppendReject): void {
  if (progress.state === 'snapshot' || rejected <= progress.match) return;
  // While probing, ignore the rejection of any append other than the current probe.
  if (progress.state === 'probe' && rejected !== progress.next - 1) return;
  progress.probe(Math.min(rejected, state.log.agreesAtMost(hint) + 1));
}

function onHeartbeatAck(state: State, leader: Leader, progress: Progress, ack: HeartbeatAck): void {
  progress.ackedRound = Math.max(progress.ackedRound, ack.round);
  const probed = progress.state === 'probe' && ack.matched >= progress.next - 1;
  if (probed || ack.matched > progress.match) onMatched(state, leader, progress, ack.matched);
  if (progress.state === 'replicate') {
    if (ack.missing) progress.probe(progress.match + 1);
  } else if (progress.awaiting !== null && ack.round > progress.awaiting) {
    // The leader is waiting for a response to a probe or a snapshot chunk, but the peer has already
    // acknowledged a later heartbeat. The probe or chunk must have been handled or lost by now, so stop
    // waiting and allow the next send.
    progress.awaiting = null;
  }
}

function onSnapshotAck(progress: Progress, { index, stored }: SnapshotAck): void {
  const { sending } = progress;
  if (sending?.snapshot.base.index !== index) return;
  const advanced = stored !== sending.stored;
  sending.stored = Math.min(stored, sending.snapshot.data.length);
  // After the last chunk, stay paused until the peer acknowledges that it has installed the snapshot.
  if (advanced && sending.stored < sending.snapshot.data.length) progress.awaiting = null;
}

/**
 * Advances the leader's timers by one tick.
 * @param missed the ticks that this node missed while it was stalled. They count toward the heartbeat
 * interval but not toward the quorum check, so a stall does not make the leader step down.
 */
export function tickLeader(state: State, leader: Leader, missed: number): void {
  leader.heartbeatElapsed += 1 + missed;
  leader.quorumElapsed += 1;
  if (leader.quorumElapsed >= state.timing.electionTicksMax) {
    leader.quorumElapsed = 0;
    if (!state.rules.mayLeadOn(checkQuorum(state, leader))) {
      becomeFollower(state, state.term, null);
      return;
    }
  }
  if (leader.heartbeatElapsed >= state.timing.heartbeatTicks) broadcastHeartbeat(state, leader);
}

/**
 * Returns whether a quorum has responded since the previous call (etcd's CheckQuorum), and resets the peers'
 * activity flags for the next call.
 */
function checkQuorum(state: State, leader: Leader): boolean {
  const result = countVotes(
    state.configuration,
    (voter) => voter === state.id || (leader.progress.get(voter)?.active ?? false),
  );
  for (const progress of leader.progress.values()) progress.startQuorumInterval();
  return result === 'won';
}
