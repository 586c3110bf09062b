/**
 * The voter's side of an election, which is the same in every role (Raft §5.2, §5.4.1; thesis §4.2, §9.6).
 */
import { commitTo, maybeCommit } from './commit.ts';
import type { Position } from './entry.ts';
import type { NodeId } from './ids.ts';
import { isBoundByLease } from './lease.ts';
import type { VoteRequest } from './messages.ts';
import { resetElectionTimer } from './roles.ts';
import type { State } from './state.ts';

/**
 * Grants or refuses a vote. A node votes even if its configuration does not list it as a voter. The node may
 * have been promoted by an entry that has not reached it yet (thesis §4.1).
 */
export function onVoteRequest(state: State, from: NodeId, request: VoteRequest): void {
  const upToDate = state.rules.isUpToDate(request.last, state.log.last);
  const committed = committedPosition(state);
  if (request.pre) {
    const granted = upToDate && request.term > state.term && !hearsLeader(state);
    const term = granted ? request.term : state.term;
    state.outbox.send(from, { kind: 'vote', term, voterTerm: state.term, pre: true, granted, committed });
    return;
  }
  const granted =
    request.term === state.term &&
    upToDate &&
    state.leader === null &&
    (request.transfer || !isBoundByLease(state)) &&
    state.rules.mayVote(state.votedFor, from);
  if (granted) {
    state.votedFor = from;
    resetElectionTimer(state);
  }
  const { term } = state;
  state.outbox.sendWhenDurable(from, {
    kind: 'vote',
    term,
    voterTerm: term,
    pre: false,
    granted,
    committed,
  });
}

/**
 * Whether this node is the leader or was recently in contact with one. If so, it does not support an election
 * (leader stickiness, Raft §6).
 */
export function hearsLeader(state: State): boolean {
  if (state.role.kind === 'leader' || isBoundByLease(state)) return true;
  return state.leader !== null && state.rules.hearsLeader(state.leaderSilence, state.timing.electionTicksMin);
}

/**
 * Whether the vote request comes from a removed node that has not learned of its removal (thesis §4.2.3).
 *
 * A removed node may since have been added again, by a change that this node has missed. It may then need
 * this node's vote. The candidate's commit index shows which case applies. If that index is at least the
 * index of this node's configuration, the candidate knows of its removal. So it campaigns only because it was
 * added again.
 */
export function isFromRemoved({ configuration }: State, from: NodeId, { committed }: VoteRequest): boolean {
  return configuration.removed.includes(from) && committed.index < configuration.index;
}

export function committedPosition({ commit, log }: State): Position {
  return { index: commit, term: log.termAt(commit) ?? 0 };
}

/**
 * Advances the commit index to an entry that another node has committed, if this node's log contains that
 * entry. This matters when no leader exists: it lets the node learn that a configuration entry in its log is
 * committed (etcd#12359).
 */
export function learnCommitted(state: State, committed: Position): void {
  if (committed.index <= state.commit || state.log.termAt(committed.index) !== committed.term) return;
  commitTo(state, committed.index);
  // A configuration may just have been committed. Its quorum may already have stored later entries, so try to
  // commit those too.
  if (state.role.kind === 'leader') maybeCommit(state, state.role);
}
