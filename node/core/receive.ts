/** Dispatches an incoming message: first the term rules (Raft §5.1), then the handler for the node's role. */
import { assert } from './assert.ts';
import { onVote } from './candidate.ts';
import { onTimeoutNow } from './election.ts';
import { followerReceives } from './follower.ts';
import type { NodeId } from './ids.ts';
import { leaderReceives } from './leader.ts';
import type { Message, TermMessage } from './messages.ts';
import { onForward, onForwardRefused } from './proposals.ts';
import { onReadIndex, onReadIndexResponse, onReadIndexRefused } from './reads.ts';
import { becomeFollower } from './roles.ts';
import type { State } from './state.ts';
import { onVoteRequest, hearsLeader, isFromRemoved, learnCommitted } from './voting.ts';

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
      onReadIndexResponse(state, message);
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
  if (!checkTerm(state, from, message)) return;
  const { role } = state;
  switch (message.kind) {
    case 'vote-request':
      onVoteRequest(state, from, message);
      return;
    case 'vote':
      if (role.kind === 'candidate' || role.kind === 'pre-candidate') onVote(state, role, from, message);
      return;
    case 'append':
    case 'heartbeat':
    case 'snapshot-chunk':
      if (role.kind !== 'leader') followerReceives(state, from, message);
      else
        assert(
          false,
          `term ${state.term} has one leader, not both ${state.id} and ${from}`,
          'election-safety',
        );
      return;
    case 'timeout-now':
      if (role.kind !== 'leader') onTimeoutNow(state);
      return;
    case 'stale':
      return;
    default:
      // A node that is no longer leader ignores responses to the messages that it sent as leader.
      if (role.kind === 'leader') leaderReceives(state, role, from, message);
  }
}

/**
 * Applies the term rules: a higher term makes this node a follower. Returns whether the message needs further
 * handling.
 */
function checkTerm(state: State, from: NodeId, message: TermMessage): boolean {
  if (message.term < state.term) {
    rejectStale(state, from, message);
    return false;
  }
  if (message.term === state.term) return true;
  switch (message.kind) {
    case 'vote-request':
      // A pre-vote request carries the term of a future election, so this node must not move to that term.
      if (message.pre) return true;
      if (hearsLeader(state) && !message.transfer) return false;
      becomeFollower(state, message.term, null);
      return true;
    case 'vote':
      // A granted pre-vote echoes the term of the future election, so this node must not move to that term
      // yet.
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

/** Responds to a request from an older term with the current term. Stale responses are ignored. */
function rejectStale(state: State, from: NodeId, message: TermMessage): void {
  switch (message.kind) {
    case 'vote-request':
      onVoteRequest(state, from, message);
      return;
    case 'append':
    case 'heartbeat':
    case 'snapshot-chunk':
      state.outbox.send(from, { kind: 'stale', term: state.term });
      return;
    default:
  }
}
