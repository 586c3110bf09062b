/** Advances the commit index, which never decreases. A configuration takes effect when it is committed. */
import { assert } from './assert.ts';
import type { Configuration } from './configuration.ts';
import { isVoter, members } from './configuration.ts';
import type { LogIndex, NodeId } from './ids.ts';
import { Progress } from './progress.ts';
import { becomeFollower } from './roles.ts';
import type { Leader, State } from './state.ts';

/**
 * Commits the entries that a quorum has persisted. The leader counts toward the quorum only after its own
 * write is durable, like any other voter (thesis §10.2.1).
 */
export function maybeCommit(state: State, leader: Leader): void {
  const matchOf = (voter: NodeId): LogIndex =>
    voter === state.id ? state.durability.index : (leader.progress.get(voter)?.match ?? 0);
  // Repeat, because a newly committed configuration may need fewer voters to commit later entries.
  for (;;) {
    const index = state.rules.replicatedIndex(state.configuration, matchOf);
    if (index <= state.commit || !state.rules.mayCommit(state.log.termAt(index), state.term)) return;
    commitTo(state, index);
  }
}

/**
 * Advances the commit index to `index`. Each newly committed configuration entry takes effect immediately.
 */
export function commitTo(state: State, index: LogIndex): void {
  if (index <= state.commit) return;
  assert(
    index <= state.log.lastIndex,
    () => `the commit index (${index}) is at most the last index (${state.log.lastIndex})`,
  );
  while (state.commit < index) {
    state.commit += 1;
    const payload = state.log.payloadAt(state.commit);
    if (payload?.kind === 'configuration')
      applyConfiguration(state, { ...payload.configuration, index: state.commit });
  }
  releaseReads(state);
}

/**
 * Activates a committed configuration if it is a safe successor of the current one, and otherwise ignores it.
 *
 * The check is needed because another configuration may have been committed since this one was proposed. All
 * nodes see the same committed entries, so they all make the same decision.
 */
function applyConfiguration(state: State, next: Configuration): void {
  const { configuration } = state;
  if (!state.rules.mayFollow(configuration, next) && members(configuration).length > 0) return;
  assert(next.index > configuration.index, `configurations take effect in log order (index ${next.index})`);
  state.configuration = next;
  if (state.role.kind === 'leader') updatePeers(state, state.role);
  else if (state.role.kind !== 'follower' && !isVoter(next, state.id))
    becomeFollower(state, state.term, null);
}

/**
 * Adapts the leader's progress tracking to a new configuration. Added peers are tracked from now on. Removed
 * peers get one last append with the commit index, so that they learn of their removal.
 */
function updatePeers(state: State, leader: Leader): void {
  const wanted = members(state.configuration).filter((peer) => peer !== state.id);
  for (const [peer, progress] of leader.progress) {
    if (wanted.includes(peer)) continue;
    leader.progress.delete(peer);
    notifyRemovedPeer(state, peer, progress);
  }
  for (const peer of wanted) {
    if (!leader.progress.has(peer)) leader.progress.set(peer, new Progress(state.log.lastIndex + 1));
  }
  if (leader.transfer !== null && !isVoter(state.configuration, leader.transfer.to)) leader.transfer = null;
}

/** Maximum size of the entries in the last append to a removed peer. */
const maxRemovalAppendBytes = 2 ** 18;

function notifyRemovedPeer(state: State, peer: NodeId, progress: Progress): void {
  const index = progress.next - 1;
  const term = state.log.termAt(index);
  if (term === undefined || index > state.log.lastIndex) return;
  state.outbox.send(peer, {
    kind: 'append',
    term: state.term,
    previous: { index, term },
    entries: state.log.slice(progress.next, state.log.lastIndex, maxRemovalAppendBytes),
    commit: state.commit,
  });
}

/**
 * Marks each waiting read as ready once its read index is committed. The driver applies committed entries
 * before it serves reads, so a ready read sees every entry up to its read index.
 */
export function releaseReads(state: State): void {
  if (state.awaitingCommit.length === 0) return;
  const waiting = [];
  for (const read of state.awaitingCommit) {
    if (read.index <= state.commit) state.readable.push(...read.requests);
    else waiting.push(read);
  }
  state.awaitingCommit = waiting;
}
