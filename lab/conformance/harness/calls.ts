/** Predicates and accessors for Raft RPCs. */
import type { AppendEntries, Call, Configuration, RequestVote } from '../../formats/history/rpc.ts';
import type { Position } from '../../check/invariants/term-log.ts';

/** Matches both vote and pre-vote requests. */
export const isCampaign = (call: Call): call is RequestVote => call.type === 'RequestVote';
export const isVoteRequest = (call: Call): call is RequestVote => isCampaign(call) && call.preVote !== true;
export const isPreVote = (call: Call): boolean => isCampaign(call) && call.preVote === true;

export const isAppend = (call: Call): call is AppendEntries => call.type === 'AppendEntries';
export const isHeartbeat = (call: Call): boolean => isAppend(call) && call.entries.length === 0;
export const carriesEntries = (call: Call): boolean => isAppend(call) && call.entries.length > 0;
export const showsLeader = (call: Call): boolean => isAppend(call) || call.type === 'InstallSnapshot';

/** Returns the index and term of the candidate's last log entry. */
export function logEndIn({ lastLogIndex, lastLogTerm }: RequestVote): Position {
  return { index: lastLogIndex, term: lastLogTerm };
}

/** Returns the index of the last entry in the request, or `prevLogIndex` if it has no entries. */
export function lastIndexIn({ prevLogIndex, entries }: AppendEntries): number {
  return prevLogIndex + entries.length;
}

/**
 * Returns the configuration entries that an AppendEntries carries, each with its log index. Entries from
 * terms before the sender's term are omitted.
 */
export function ownConfigurationsIn(call: Call): (readonly [number, Configuration])[] {
  if (!isAppend(call)) return [];
  return call.entries.flatMap(({ term, configuration }, offset) =>
    configuration !== undefined && term === call.term
      ? [[call.prevLogIndex + 1 + offset, configuration]]
      : [],
  );
}
