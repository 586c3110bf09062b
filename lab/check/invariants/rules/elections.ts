/** Invariants of terms, votes and leadership (Raft §5.1, §5.2, §5.4.1; thesis §4.2, §6.2). */
import type { NodeId } from '../../../formats/history/history.ts';
import { missingQuorum, type VoterConfig } from '../quorums.ts';
import { isUpToDate, type Position } from '../term-log.ts';
import type { Violation } from '../violation.ts';
import { describeEntry, describeLog, describeUnknown, violated, type UnknownEntry } from './violated.ts';

interface TermChange {
  readonly term: number;
  readonly previousTerm: number;
  readonly hasRestarted: boolean;
}

export function checkTermNeverDecreases(
  node: NodeId,
  { term, previousTerm, hasRestarted }: TermChange,
): Violation | undefined {
  if (term >= previousTerm) return undefined;
  return hasRestarted
    ? violated('term-remembered', node, `was in term ${previousTerm}, but in term ${term} after a restart`)
    : violated('terms-grow', node, `went back from term ${previousTerm} to term ${term}`);
}

interface VoteChange {
  readonly term: number;
  /** Null if the node now has no vote in this term. */
  readonly vote: NodeId | null;
  /** Null or undefined if no earlier vote in this term is known. */
  readonly previousVote: NodeId | null | undefined;
  readonly hasRestarted: boolean;
}

export function checkOneVotePerTerm(
  node: NodeId,
  { term, vote, previousVote, hasRestarted }: VoteChange,
): Violation | undefined {
  if (previousVote === null || previousVote === undefined || vote === previousVote) return undefined;
  const change = vote === null ? 'had no vote recorded' : `voted for ${vote}`;
  const action = `voted for ${previousVote} in term ${term}, and then ${change} in the same term`;
  return hasRestarted
    ? violated('votes-remembered', node, `${action} after a restart`)
    : violated('one-vote-a-term', node, action);
}

interface VoteDecision {
  readonly term: number;
  readonly candidate: NodeId;
  readonly candidateLast: Position;
  /**
   * The last entry of the voter's log. If the vote was granted, an earlier entry of that log will also do.
   * Undefined means that the candidate's log is at least as up to date as the voter's.
   */
  readonly voterLast: Position | undefined;
  /**
   * Whether the vote was granted. Pass false only if the candidate's log was the only possible reason to
   * refuse.
   */
  readonly isGranted: boolean;
}

export function checkElectionRestriction(
  node: NodeId,
  { term, candidate, candidateLast, voterLast, isGranted }: VoteDecision,
): Violation | undefined {
  if (isGranted === isUpToDate(candidateLast, voterLast ?? candidateLast)) return undefined;
  const decision = isGranted ? 'voted' : 'refused to vote';
  const voterLog = voterLast === undefined ? 'no later entry' : describeLog(voterLast);
  const violation = violated(
    'votes-for-newer-logs',
    node,
    `${decision} for ${candidate} in term ${term}, although ${candidate} had ${describeLog(candidateLast)} and ${node} had ${voterLog}`,
  );
  return isGranted ? violation : { ...violation, isRefusedVote: true };
}

/** @param last the last entry according to a vote request, if the candidate cannot have that entry */
export function checkReportedLogEnd(node: NodeId, last: UnknownEntry | undefined): Violation | undefined {
  return (
    last &&
    violated('tells-its-log', node, `requested votes with a log that ends with ${describeUnknown(last)}`)
  );
}

interface Election {
  readonly term: number;
  /** The configurations that the candidate may have used, the most likely one first. If empty, nothing is checked. */
  readonly voterConfigs: readonly VoterConfig[];
  /** Whether a voter has voted for this candidate in this term. */
  readonly hasVoted: (voter: NodeId) => boolean;
}

export function checkElectionQuorum(
  node: NodeId,
  { term, voterConfigs, hasVoted }: Election,
): Violation | undefined {
  const missing = missingQuorum(voterConfigs, hasVoted);
  if (missing === undefined) return undefined;
  return violated(
    'elected-by-quorum',
    node,
    `became leader of term ${term} with votes from ${missing.counted}; the voters were ${missing.voters}`,
  );
}

/** @param firstLeader the first node that was seen to lead this term */
export function checkOneLeaderPerTerm(
  node: NodeId,
  term: number,
  firstLeader: NodeId,
): Violation | undefined {
  if (node === firstLeader) return undefined;
  return violated('one-leader-a-term', node, `and ${firstLeader} were both leaders of term ${term}`);
}

interface LeaderContact {
  readonly term: number;
  readonly voterConfig: VoterConfig;
  readonly windowTicks: number;
  /** Whether a voter has responded within the last `windowTicks`. */
  readonly hasResponded: (voter: NodeId) => boolean;
}

export function checkLeaderHasQuorum(
  node: NodeId,
  { term, voterConfig, windowTicks, hasResponded }: LeaderContact,
): Violation | undefined {
  const missing = missingQuorum([voterConfig], hasResponded);
  if (missing === undefined) return undefined;
  return violated(
    'leader-has-quorum',
    node,
    `remained leader of term ${term} with responses from ${missing.counted} in the last ${windowTicks} ticks; the voters were ${missing.voters}`,
  );
}

/** How a voter reacted to one vote request. */
interface VoteReaction {
  readonly candidate: NodeId;
  readonly term: number;
  readonly hasResponded: boolean;
  readonly isGranted: boolean;
  readonly hasChangedTerm: boolean;
}

/**
 * Checks how a voter reacts to a vote request from a removed node, which does not know of its own removal.
 * `removedAt` is the log index of the configuration that removed the candidate.
 */
export function checkRemovedCandidateIgnored(
  node: NodeId,
  { candidate, hasResponded, hasChangedTerm }: VoteReaction,
  removedAt: number,
): Violation | undefined {
  if (!hasResponded && !hasChangedTerm) return undefined;
  return violated(
    'removed-ignored',
    node,
    `reacted to a vote request from ${candidate}, which the configuration at index ${removedAt} had removed`,
  );
}

/**
 * Checks that a voter ignores a vote request for a later term while the current leader is alive.
 * @param leader the leader that the voter was in contact with when the request arrived, or the voter itself
 * if it was the leader
 */
export function checkLeaderStickiness(
  node: NodeId,
  { candidate, isGranted, hasChangedTerm }: VoteReaction,
  leader: { readonly node: NodeId; readonly ticksSinceContact: number },
): Violation | undefined {
  if (!isGranted && !hasChangedTerm) return undefined;
  const contact =
    leader.node === node
      ? 'it was the leader'
      : `it had received a message from the leader ${leader.node} ${leader.ticksSinceContact} ticks earlier`;
  return violated(
    'leader-defended',
    node,
    `took part in an election started by ${candidate}, although ${contact}`,
  );
}

/** Checks that a voter responds to a vote request. Call this only if the voter has no reason to ignore it. */
export function checkVoteRequestGetsResponse(
  node: NodeId,
  { candidate, term, hasResponded }: VoteReaction,
): Violation | undefined {
  if (hasResponded) return undefined;
  return violated(
    'votes-answered',
    node,
    `did not respond to the vote request of ${candidate} in term ${term}, although it had no reason to ignore it`,
  );
}

/** @param idleTicks the ticks since this voter's election timer should last have been reset */
export function checkElectionStarts(
  node: NodeId,
  idleTicks: number,
  electionTicksMax: number,
): Violation | undefined {
  if (idleTicks <= electionTicksMax) return undefined;
  return violated(
    'voters-campaign',
    node,
    `started no election, although it is a voter and had no contact with a leader for ${idleTicks} ticks`,
  );
}

/**
 * Checks that a node does not request votes while installing a snapshot. Call it when the node sends a vote
 * request.
 */
export function checkNoElectionDuringInstall(
  node: NodeId,
  isInstallingSnapshot: boolean,
): Violation | undefined {
  if (!isInstallingSnapshot) return undefined;
  return violated(
    'no-campaign-while-installing',
    node,
    'started an election while it was installing a snapshot',
  );
}

interface CommitInVote {
  readonly sender: NodeId;
  /** The last entry that the sender reports as committed in its vote request or vote response. */
  readonly committed: Position;
  /** The term of the receiver's entry at that index. */
  readonly localTerm: number | undefined;
  /** The receiver's commit index after it has processed the message. */
  readonly commitIndex: number;
}

export function checkCommitLearnedFromVote(
  node: NodeId,
  { sender, committed, localTerm, commitIndex }: CommitInVote,
): Violation | undefined {
  if (localTerm !== committed.term || committed.index <= commitIndex) return undefined;
  return violated(
    'learns-from-votes',
    node,
    `left its commit index at ${commitIndex}, although it has ${describeEntry(committed)} and ${sender} reported that entry as committed`,
  );
}
