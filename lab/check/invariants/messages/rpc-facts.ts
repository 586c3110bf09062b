/**
 * Extracts facts about the Raft logs, such as commit and match indexes, from a single request or response.
 */
import type { RpcResponse, AppendEntries, Call } from '../../../formats/history/rpc.ts';
import type { Position } from '../term-log.ts';

/**
 * Returns the index and term of the entry at `prevLogIndex`, followed by those of each entry in the request.
 * The receiver compares these with its log. For the sender's log, see `entriesShownBy`.
 */
export function positionsIn({ prevLogIndex, prevLogTerm, entries }: AppendEntries): readonly Position[] {
  return [prevLogTerm, ...entries.map((entry) => entry.term)].map((term, offset) => ({
    index: prevLogIndex + offset,
    term,
  }));
}

/**
 * Returns the entries that a leader's request proves to be in its log. `prevLogIndex` and `prevLogTerm` prove
 * none. They are a condition for the follower to test, and a leader that has compacted the entry may guess.
 */
export function entriesShownBy(request: Call): readonly Position[] {
  if (request.type === 'InstallSnapshot') return [lastPositionIn(request)];
  if (request.type !== 'AppendEntries') return [];
  return request.entries.map(({ term }, offset) => ({ index: request.prevLogIndex + 1 + offset, term }));
}

/** Returns the last log position that a request mentions. */
export function lastPositionIn(request: Call): Position {
  switch (request.type) {
    case 'RequestVote':
      return { index: request.lastLogIndex, term: request.lastLogTerm };
    case 'InstallSnapshot':
      return { index: request.lastIncludedIndex, term: request.lastIncludedTerm };
    case 'AppendEntries': {
      const { prevLogIndex, prevLogTerm, entries } = request;
      return { index: prevLogIndex + entries.length, term: entries.at(-1)?.term ?? prevLogTerm };
    }
    default:
      return { index: 0, term: 0 };
  }
}

/** Returns the index up to which a request reports the log as committed. */
export function commitIndexIn(request: Call): number {
  if (request.type === 'InstallSnapshot') return request.lastIncludedIndex;
  return request.type === 'AppendEntries' ? request.leaderCommit : 0;
}

/**
 * Returns the index up to which the follower's log matches the leader's, or undefined if the response does
 * not prove a match.
 */
export function matchIndexIn(
  request: Call,
  { term, success, matchIndex, nextOffset }: RpcResponse,
): number | undefined {
  // Some followers respond with the term that they had before the request, or leave the term unset.
  if (term > request.term) return undefined;
  if (request.type === 'AppendEntries' && success === true)
    return matchIndex ?? request.prevLogIndex + request.entries.length;
  if (request.type === 'InstallSnapshot' && request.done && nextOffset === undefined)
    return request.lastIncludedIndex;
  return undefined;
}

/**
 * Returns whether the term in a response is certainly the responder's own. Some nodes leave the term unset, or
 * echo the request's term, when they ignore a request. An echo therefore counts only if the node also acted on
 * the request, by granting its vote or accepting entries.
 */
export function showsOwnTerm(request: Call, response: RpcResponse): boolean {
  return response.term === request.term ? actsOn(request, response) : response.term > 0;
}

/** Returns whether the response grants a vote or accepts entries. */
export function actsOn(request: Call, { voteGranted, success, matchIndex = Infinity }: RpcResponse): boolean {
  if (request.type !== 'AppendEntries') return isBindingVoteRequest(request) && voteGranted === true;
  return request.entries.length > 0 && success === true && matchIndex > request.prevLogIndex;
}

/** Returns whether a request is for a real vote rather than a pre-vote, which does not bind the voter. */
export function isBindingVoteRequest(request: Call): boolean {
  return request.type === 'RequestVote' && request.preVote !== true;
}
