/** Log compaction after a local snapshot, and installation of the leader's snapshots (Raft §7). */
import { assert } from './assert.ts';
import { commitTo, releaseReads } from './commit.ts';
import type { Snapshot } from './entry.ts';
import type { NodeId } from './ids.ts';
import type { SnapshotChunk } from './messages.ts';
import { compactionLimit } from './sending.ts';
import type { Follower, Incoming, State } from './state.ts';

/** Compacts the log once a snapshot that this node took is durable. */
export function onSnapshotTaken(state: State, snapshot: Snapshot): void {
  if (snapshot.base.index <= (state.snapshot?.base.index ?? 0)) return;
  assert(
    snapshot.base.index <= state.applied,
    `a snapshot (${snapshot.base.index}) covers only applied entries`,
  );
  setLogBase(state, snapshot);
  state.log.compact(compactionLimit(state, snapshot.base.index));
}

function setLogBase(state: State, snapshot: Snapshot): void {
  state.snapshot = snapshot;
  state.unsavedBase = { position: snapshot.base, configuration: snapshot.configuration };
}

export function onSnapshotChunk(state: State, follower: Follower, from: NodeId, chunk: SnapshotChunk): void {
  const { base, configuration } = chunk;
  const { rules } = state;
  if (!rules.isFor(configuration, state.id)) return;
  if (!rules.isNews(base, state.commit, state.log.termAt(base.index))) {
    // This node already has the entries that the snapshot covers, but may learn that they are committed.
    follower.verified = Math.max(follower.verified, base.index);
    commitTo(state, base.index);
    follower.owesAck = true;
    return;
  }
  const incoming = incomingFor(state, from, chunk);
  if (!incoming.installing && chunk.offset === incoming.stored) {
    incoming.chunks.push(chunk.data);
    incoming.stored += chunk.data.length;
    if (chunk.isLast) install(state, incoming);
  }
  state.outbox.send(from, {
    kind: 'snapshot-ack',
    term: state.term,
    index: incoming.base.index,
    stored: incoming.stored,
  });
}

function incomingFor(state: State, leader: NodeId, { base, configuration }: SnapshotChunk): Incoming {
  const { incoming } = state;
  const same =
    incoming !== null &&
    incoming.base.index === base.index &&
    incoming.base.term === base.term &&
    // Two leaders may serialize the same state differently, so their chunks must not be mixed.
    (incoming.leader === leader || incoming.installing);
  if (same || incoming?.installing === true) return incoming;
  state.incoming = { leader, base, configuration, chunks: [], stored: 0, installing: false };
  return state.incoming;
}

function install(state: State, incoming: Incoming): void {
  const data = new Uint8Array(incoming.stored);
  let at = 0;
  for (const chunk of incoming.chunks.splice(0)) {
    data.set(chunk, at);
    at += chunk.length;
  }
  incoming.installing = true;
  const { base, configuration } = incoming;
  state.install = { base, configuration, data };
}

/**
 * Replaces the log with the leader's snapshot, which has just become durable. Does nothing if the commit
 * index has reached the snapshot's index in the meantime.
 */
export function onSnapshotStored(state: State, snapshot: Snapshot): void {
  const { base } = snapshot;
  state.incoming = null;
  if (!state.rules.isNews(base, state.commit, undefined)) return;
  assert(
    base.index > state.commit,
    `an installed snapshot (${base.index}) is ahead of the commit index (${state.commit})`,
  );
  const fits = state.log.termAt(base.index) === base.term;
  setLogBase(state, snapshot);
  if (fits) state.log.compact(Math.min(base.index, state.log.submittedIndex));
  else {
    state.log.restore(base);
    state.durability.restored();
  }
  state.commit = base.index;
  state.applied = base.index;
  state.configuration = snapshot.configuration;
  state.restore = snapshot;
  state.snapshotsInstalled += 1;
  if (state.role.kind === 'follower') {
    state.role.verified = Math.max(state.role.verified, base.index);
    state.role.owesAck = true;
  }
  releaseReads(state);
}
