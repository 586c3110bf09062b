/** Tells the calls between nodes apart, and reads them. */
import type { AppendEntries, Call, Configuration, RequestVote } from '../../formats/history/rpc.ts';
import type { Position } from '../../check/invariants/term-log.ts';

/** For votes or for pre-votes. */
export const isCampaign = (call: Call): call is RequestVote => call.type === 'RequestVote';
export const isVoteRequest = (call: Call): call is RequestVote => isCampaign(call) && call.preVote !== true;
export const isPreVote = (call: Call): boolean => isCampaign(call) && call.preVote === true;

export const isAppend = (call: Call): call is AppendEntries => call.type === 'AppendEntries';
export const isHeartbeat = (call: Call): boolean => isAppend(call) && call.entries.length === 0;
export const carriesEntries = (call: Call): boolean => isAppend(call) && call.entries.length > 0;
export const showsLeader = (call: Call): boolean => isAppend(call) || call.type === 'InstallSnapshot';

/** The end of the candidate's log. */
export function logEndIn({ lastLogIndex, lastLogTerm }: RequestVote): Position {
  return { index: lastLogIndex, term: lastLogTerm };
}

/** The last entry of the leader's log that an append has, or follows on. */
export function endOf({ prevLogIndex, entries }: AppendEntries): number {
  return prevLogIndex + entries.length;
}

/** The configurations in an append that its leader has appended itself, each with its index. */
export function ownConfigurationsIn(call: Call): (readonly [number, Configuration])[] {
  if (!isAppend(call)) return [];
  return call.entries.flatMap(({ term, configuration }, at) =>
    configuration !== undefined && term === call.term ? [[call.prevLogIndex + 1 + at, configuration]] : [],
  );
}
