/** A message arrives: its term is compared with the node's (Raft §5.1), then the node's role decides. */
import { assert } from './assert.ts';
import { onVote } from './candidate.ts';
import { onTimeoutNow } from './election.ts';
import { followerReceives } from './follower.ts';
import type { NodeId } from './ids.ts';
import { leaderReceives } from './leader.ts';
import type { Message, TermMessage } from './messages.ts';
import { onForward, onForwardRefused } from './proposals.ts';
import { onReadIndex, onReadIndexAnswer, onReadIndexRefused } from './reads.ts';
import { becomeFollower } from './roles.ts';
import type { State } from './state.ts';
import { answerVoteRequest, hearsLeader, isFromRemoved, learnCommitted } from './voting.ts';

export function receive(state: State, from: NodeId, message: Message): void {
  switch (message.kind) {
    case 'forward':
      onForward(state, from, message);
      return;
    case 'forward-refused':
      onForwardRefused(state, message);
      return;
    case 'read-index':
      onReadIndex(state, from, message);
      return;
    case 'read-index-answer':
      onReadIndexAnswer(state, message);
      return;
    case 'read-index-refused':
      onReadIndexRefused(state, message);
      return;
    case 'vote-request':
    case 'vote':
      if (message.kind === 'vote-request' && isFromRemoved(state, from, message)) return;
      learnCommitted(state, message.committed);
      break;
    default:
  }
  if (!belongsToTerm(state, from, message)) return;
  const { role } = state;
  switch (message.kind) {
    case 'vote-request':
      answerVoteRequest(state, from, message);
      return;
    case 'vote':
      if (role.kind === 'candidate' || role.kind === 'pre-candidate') onVote(state, role, from, message);
      return;
    case 'append':
    case 'heartbeat':
    case 'snapshot-chunk':
      if (role.kind !== 'leader') followerReceives(state, from, message);
      else assert(false, `term ${state.term} has one leader, not both ${state.id} and ${from}`, 'election-safety');
      return;
    case 'timeout-now':
      if (role.kind !== 'leader') onTimeoutNow(state);
      return;
    case 'stale':
      return;
    default:
      // Answers to a leader that this node no longer is say nothing.
      if (role.kind === 'leader') leaderReceives(state, role, from, message);
  }
}

/** Compares terms; a later one makes every node a follower. Returns whether the role has to decide. */
function belongsToTerm(state: State, from: NodeId, message: TermMessage): boolean {
  if (message.term < state.term) {
    tellTerm(state, from, message);
    return false;
  }
  if (message.term === state.term) return true;
  switch (message.kind) {
    case 'vote-request':
      // A pre-vote request asks about a term that has not begun.
      if (message.pre) return true;
      if (hearsLeader(state) && !message.transfer) return false;
      becomeFollower(state, message.term, null);
      return true;
    case 'vote':
      // A granted pre-vote names the term that was asked about.
      if (message.pre && message.granted) return true;
      becomeFollower(state, message.term, null);
      return false;
    case 'append':
    case 'heartbeat':
    case 'snapshot-chunk':
      becomeFollower(state, message.term, from);
      return true;
    default:
      becomeFollower(state, message.term, null);
      return false;
  }
}

/** Tells the sender of an earlier term's message that its term is over, if it waits for an answer. */
function tellTerm(state: State, from: NodeId, message: TermMessage): void {
  switch (message.kind) {
    case 'vote-request':
      answerVoteRequest(state, from, message);
      return;
    case 'append':
    case 'heartbeat':
    case 'snapshot-chunk':
      state.outbox.send(from, { kind: 'stale', term: state.term });
      return;
    default:
  }
}
