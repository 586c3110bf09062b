/** What a leader sends to its peers: heartbeats, entries (Raft §5.3) and snapshots (Raft §7). */
import { assert } from './assert.ts';
import { entryBytes } from './entry.ts';
import type { LogIndex, NodeId } from './ids.ts';
import { recordRoundStart } from './lease.ts';
import type { Progress } from './progress.ts';
import type { Leader, State } from './state.ts';

/** Maximum size of the entries in one append. */
const maxAppendBytes = 2 ** 18;

/** Starts a new heartbeat round. */
export function broadcastHeartbeat(state: State, leader: Leader): void {
  leader.heartbeatElapsed = 0;
  leader.round += 1;
  recordRoundStart(state, leader);
  for (const [peer, progress] of leader.progress) {
    const sent = progress.state === 'replicate' ? progress.next - 1 : progress.match;
    state.outbox.send(peer, {
      kind: 'heartbeat',
      term: state.term,
      round: leader.round,
      // Cap the commit index at the match index: the follower's later entries may differ from the leader's.
      commit: Math.min(state.commit, progress.match),
      sent: { index: sent, term: state.log.termAt(sent) ?? 0 },
    });
  }
}

/**
 * Sends each peer as many entries as flow control allows. A peer that has been sent all entries gets only the
 * new commit index.
 */
export function replicate(state: State, leader: Leader): void {
  for (const [peer, progress] of leader.progress) {
    while (progress.open && hasMore(state, progress)) {
      const compacted = state.log.termAt(progress.next - 1) === undefined;
      if (progress.state !== 'snapshot' && !compacted) sendAppend(state, leader, peer, progress);
      else if (!sendSnapshot(state, leader, peer, progress)) break;
    }
  }
}

function hasMore(state: State, progress: Progress): boolean {
  if (progress.state !== 'replicate') return true;
  return progress.next <= state.log.lastIndex || progress.sentCommit < state.commit;
}

function sendAppend(state: State, leader: Leader, peer: NodeId, progress: Progress): void {
  const index = progress.next - 1;
  const term = state.log.termAt(index);
  assert(term !== undefined, () => `the entry before the next index of ${peer} (${index}) is in the log`);
  const entries = state.log.slice(progress.next, state.log.lastIndex, maxAppendBytes);
  const previous = { index, term };
  state.outbox.send(peer, { kind: 'append', term: state.term, previous, entries, commit: state.commit });
  progress.sentCommit = state.commit;
  const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry), 0);
  progress.sent(index + entries.length, bytes, leader.round);
}

/**
 * Sends the next chunk of a snapshot. Only one chunk is in flight at a time, so that heartbeats never queue
 * behind much data. Returns false if no suitable snapshot exists yet.
 */
function sendSnapshot(state: State, leader: Leader, peer: NodeId, progress: Progress): boolean {
  if (progress.sending === null) {
    const { snapshot } = state;
    if (snapshot === null || !state.rules.isFor(snapshot.configuration, peer)) {
      state.snapshotWanted = true;
      return false;
    }
    progress.beginSnapshot(snapshot);
  }
  const { sending } = progress;
  if (sending === null) return false;
  const { snapshot, stored } = sending;
  const end = stored + state.chunkBytes;
  state.outbox.send(peer, {
    kind: 'snapshot-chunk',
    term: state.term,
    base: snapshot.base,
    configuration: snapshot.configuration,
    offset: stored,
    data: snapshot.data.subarray(stored, end),
    isLast: end >= snapshot.data.length,
  });
  progress.awaiting = leader.round;
  return true;
}

/**
 * Returns the index up to which the log can be compacted after a snapshot at `index`. The last `keptEntries`
 * entries up to `index` are retained. If an active peer is still receiving an older snapshot, all entries
 * after the older snapshot are retained too, because the peer needs them next.
 */
export function compactionLimit(state: State, index: LogIndex): LogIndex {
  let limit = index - state.keptEntries;
  if (state.role.kind !== 'leader') return limit;
  for (const { sending, active } of state.role.progress.values()) {
    if (sending !== null && active) limit = Math.min(limit, sending.snapshot.base.index);
  }
  return limit;
}
