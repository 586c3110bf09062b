/** What a single request or response states about the logs. */
import type { RpcResponse, AppendEntries, Call } from '../../../formats/history/rpc.ts';
import type { Position } from '../term-log.ts';

/** Returns the position of the entry at `prevLogIndex`, followed by the positions of the entries in the request. */
export function positionsIn({ prevLogIndex, prevLogTerm, entries }: AppendEntries): readonly Position[] {
  return [prevLogTerm, ...entries.map((entry) => entry.term)].map((term, offset) => ({
    index: prevLogIndex + offset,
    term,
  }));
}

/** Returns the index up to which a request reports the log as committed. */
export function commitIndexIn(request: Call): number {
  if (request.type === 'InstallSnapshot') return request.lastIncludedIndex;
  return request.type === 'AppendEntries' ? request.leaderCommit : 0;
}

/** Returns the index up to which a response proves that the follower's log matches the leader's, if it proves that. */
export function matchIndexIn(
  request: Call,
  { term, success, matchIndex, nextOffset }: RpcResponse,
): number | undefined {
  if (term !== request.term) return undefined;
  if (request.type === 'AppendEntries' && success === true)
    return matchIndex ?? request.prevLogIndex + request.entries.length;
  if (request.type === 'InstallSnapshot' && request.done && nextOffset === undefined)
    return request.lastIncludedIndex;
  return undefined;
}

/** Returns whether a request asks for a real vote. A pre-vote commits the voter to nothing. */
export function isBindingVoteRequest(request: Call): boolean {
  return request.type === 'RequestVote' && request.preVote !== true;
}
