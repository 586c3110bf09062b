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
 * Grants or refuses a vote. A node votes even if it is not a voter in its own configuration, because it may
 * not have received the entry that promoted it (thesis §4.1).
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
 * Whether this node is the leader or had recent contact with one, so that no election is needed (Raft §6).
 */
export function hearsLeader(state: State): boolean {
  if (state.role.kind === 'leader' || isBoundByLease(state)) return true;
  return state.leader !== null && state.rules.hearsLeader(state.leaderSilence, state.timing.electionTicksMin);
}

/**
 * Whether the candidate was removed and may not know it (thesis §4.2.3). If the candidate has committed this
 * node's configuration and still campaigns, it was added again by a change that this node missed, and it may
 * need this node's vote.
 */
export function isFromRemoved({ configuration }: State, from: NodeId, { committed }: VoteRequest): boolean {
  return configuration.removed.includes(from) && committed.index < configuration.index;
}

export function committedPosition({ commit, log }: State): Position {
  return { index: commit, term: log.termAt(commit) ?? 0 };
}

/**
 * Adopts another node's commit index if this log contains that entry. This lets a node with a long log but an
 * old commit index apply a configuration change that it missed (etcd#12359).
 */
export function learnCommitted(state: State, committed: Position): void {
  if (committed.index <= state.commit || state.log.termAt(committed.index) !== committed.term) return;
  commitTo(state, committed.index);
  // A newly committed configuration may need fewer voters to commit later entries.
  if (state.role.kind === 'leader') maybeCommit(state, state.role);
}
