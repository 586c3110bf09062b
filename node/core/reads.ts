/**
 * Linearizable reads with ReadIndex (thesis §6.4): the leader records its commit index, then confirms its
 * leadership with a heartbeat round. Reads add nothing to the log.
 */
import { assert } from './assert.ts';
import { commitTo, releaseReads } from './commit.ts';
import type { RequestId } from './effects.ts';
import type { NodeId } from './ids.ts';
import { confirmedRound, holdsLease } from './lease.ts';
import type { ReadIndex, ReadIndexResponse, ReadIndexRefused } from './messages.ts';
import { broadcastHeartbeat } from './sending.ts';
import type { Leader, Reader, State } from './state.ts';

/** Maximum number of unconfirmed heartbeat rounds for reads. Further reads wait, and then share one round. */
const maxReadRounds = 4;
/**
 * Maximum number of a follower's ReadIndex requests that can await a response. Beyond this limit, the
 * follower drops the oldest request, and refuses the client reads that were waiting for it.
 */
const maxPendingReadIndexes = 1_000;

/**
 * Starts the newly received reads: a leader starts a heartbeat round, and a follower sends ReadIndex to its
 * leader.
 */
export function startReads(state: State): void {
  const requests = state.newReads;
  if (requests.length > 0) {
    state.newReads = [];
    if (state.role.kind === 'leader') state.role.readers.push({ kind: 'local', requests });
    else if (state.leader !== null) requestReadIndex(state, state.leader, requests);
    else refuse(state, requests);
  }
  if (state.role.kind !== 'leader') return;
  confirmRounds(state, state.role);
  beginRound(state, state.role);
}

function requestReadIndex(state: State, leader: NodeId, requests: readonly RequestId[]): void {
  const attempt = requests[0];
  assert(attempt !== undefined, 'a ReadIndex request covers at least one read');
  state.pendingReadIndexes.set(attempt, requests);
  state.outbox.send(leader, {
    kind: 'read-index',
    term: state.term,
    incarnation: state.incarnation,
    attempt,
  });
  if (state.pendingReadIndexes.size <= maxPendingReadIndexes) return;
  const oldest = state.pendingReadIndexes.entries().next().value;
  if (oldest !== undefined) {
    state.pendingReadIndexes.delete(oldest[0]);
    refuse(state, oldest[1]);
  }
}

function refuse(state: State, requests: readonly RequestId[]): void {
  for (const request of requests) state.refused.push({ request, reason: 'not-leader' });
}

/**
 * Starts one heartbeat round to confirm leadership for all waiting reads. If the leader has a valid lease,
 * the reads proceed immediately instead.
 */
function beginRound(state: State, leader: Leader): void {
  const { readers } = leader;
  if (readers.length === 0 || !state.rules.knowsCommit(state.log.termAt(state.commit), state.term)) return;
  if (!state.rules.readsNeedRound(holdsLease(state, leader))) {
    leader.readers = [];
    releaseReaders(state, readers, state.commit);
    return;
  }
  if (leader.rounds.length >= maxReadRounds) return;
  leader.readers = [];
  broadcastHeartbeat(state, leader);
  leader.rounds.push({ round: leader.round, index: state.commit, readers });
  confirmRounds(state, leader);
}

/** Releases the reads that were waiting for a heartbeat round, once a quorum has acknowledged that round. */
function confirmRounds(state: State, leader: Leader): void {
  if (leader.rounds.length === 0) return;
  const confirmed = confirmedRound(state, leader);
  for (let first = leader.rounds[0]; first !== undefined; first = leader.rounds[0]) {
    if (first.round > confirmed) return;
    leader.rounds.shift();
    releaseReaders(state, first.readers, first.index);
  }
}

function releaseReaders(state: State, readers: readonly Reader[], index: number): void {
  assert(index <= state.commit, () => `the read index (${index}) is committed`);
  for (const reader of readers) {
    if (reader.kind === 'local') state.readable.push(...reader.requests);
    else {
      const { incarnation, attempt } = reader;
      state.outbox.send(reader.node, {
        kind: 'read-index-answer',
        term: state.term,
        incarnation,
        attempt,
        index,
      });
    }
  }
}

export function onReadIndex(state: State, from: NodeId, { incarnation, attempt }: ReadIndex): void {
  if (state.role.kind === 'leader')
    state.role.readers.push({ kind: 'remote', node: from, incarnation, attempt });
  else state.outbox.send(from, { kind: 'read-index-refused', term: state.term, incarnation, attempt });
}

export function onReadIndexResponse(state: State, message: ReadIndexResponse): void {
  const requests =
    message.incarnation === state.incarnation ? state.pendingReadIndexes.get(message.attempt) : undefined;
  if (requests === undefined) return;
  state.pendingReadIndexes.delete(message.attempt);
  state.awaitingCommit.push({ index: message.index, requests });
  // The read index is also a commit index of the leader. Advance the follower's commit index to it, but only
  // over entries that are known to match the leader's log.
  if (state.role.kind === 'follower' && message.term === state.term) {
    commitTo(state, Math.min(message.index, state.role.verified));
  }
  releaseReads(state);
}

export function onReadIndexRefused(state: State, message: ReadIndexRefused): void {
  const requests =
    message.incarnation === state.incarnation ? state.pendingReadIndexes.get(message.attempt) : undefined;
  if (requests === undefined) return;
  state.pendingReadIndexes.delete(message.attempt);
  refuse(state, requests);
}
