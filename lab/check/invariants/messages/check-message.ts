/**
 * Checks one captured message against the invariants. Call these functions right after adding the message to
 * the `MessageIndex`.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { RpcResponse, AppendEntries, Call, RequestVote } from '../../../formats/history/rpc.ts';
import { checkCommitInOwnTerm, checkCommitQuorum, checkLeaderCompleteness } from '../rules/commits.ts';
import { checkLogSurvivesRestart } from '../rules/durability.ts';
import {
  checkElectionQuorum,
  checkElectionRestriction,
  checkOneVotePerTerm,
  checkTermNeverDecreases,
} from '../rules/elections.ts';
import type { CandidateLog } from '../rules/log-loss.ts';
import { checkOneChangeAtATime } from '../rules/membership.ts';
import {
  checkEntryKeepsTerm,
  checkLeaderAppendOnly,
  checkLogMatching,
  checkOnlyConflictsTruncated,
} from '../rules/replication.ts';
import type { Violation } from '../violation.ts';
import type { StoredEntry } from './acknowledged-log.ts';
import type { Commits } from './commits.ts';
import { hasSameCommand } from './entries.ts';
import type { Exchange, IndexedMessage, MessageIndex } from './message-index.ts';
import type { NodeState, RequestNews } from './node-state.ts';
import { isBindingVoteRequest, positionsIn, showsOwnTerm } from './rpc-facts.ts';

type Results = readonly (Violation | undefined)[];

/**
 * Checks a message against the earlier messages of its sender. Returns an empty list if the `MessageIndex`
 * does not track that sender.
 */
export function checkSender(
  index: MessageIndex,
  { exchange, response }: IndexedMessage,
): readonly Violation[] {
  const results =
    response === undefined ? checkRequest(index, exchange) : checkResponse(index, exchange, response);
  return results.filter((result) => result !== undefined);
}

/** Checks a request against the entries that earlier leaders reported as committed (Raft §5.4). */
export function checkAgainstCommits(commits: Commits, from: NodeId, request: Call): readonly Violation[] {
  if (request.type === 'InstallSnapshot') {
    const last = { index: request.lastIncludedIndex, term: request.lastIncludedTerm };
    const committed = commits.entryAt(last.index);
    const violation =
      committed &&
      checkEntryKeepsTerm(from, {
        kind: 'snapshot',
        last,
        committedBy: committed.node,
        committedTerm: committed.entryTerm,
      });
    return violation === undefined ? [] : [violation];
  }
  if (request.type !== 'AppendEntries') return [];
  return positionsIn(request).flatMap(({ index, term }) => {
    const committed = commits.entryAt(index);
    // Some nodes send term 0 for an entry that they have compacted.
    if (committed === undefined || term === 0) return [];
    const log = { base: { index: 0, term: 0 }, termAt: () => term };
    return checkLeaderCompleteness({ node: from, term: request.term, log }, committed) ?? [];
  });
}

/**
 * Checks that each command in a request equals the command of any earlier entry with the same index and term.
 * Only valid if the capture has not shortened the commands.
 */
export function checkResentCommands(
  { entries }: MessageIndex,
  { from, request }: Exchange,
): readonly Violation[] {
  if (request.type !== 'AppendEntries') return [];
  return request.entries.flatMap((entry, offset) => {
    const first = entries.at({ index: request.prevLogIndex + 1 + offset, term: entry.term });
    if (first === undefined) return [];
    const isSameCommand = hasSameCommand(first.entry, entry);
    return (
      checkLogMatching(from, { kind: 'shared-entry', entry: first, other: first.sender, isSameCommand }) ?? []
    );
  });
}

function checkRequest(index: MessageIndex, { from, request, news }: Exchange): Results {
  if (news === undefined) return [];
  const sender = index.node(from);
  const { term } = request;
  if (request.type === 'RequestVote')
    return [
      checkCandidateLog(sender, request),
      isBindingVoteRequest(request) ? checkVote(sender, from, term) : undefined,
    ];
  const hasVoted = (voter: NodeId): boolean => sender.hasVoteOf(voter, term);
  return [
    // Check the election quorum only at the leader's first request, because the voters may change later.
    news.isFirstAsLeader === true
      ? checkElectionQuorum(from, { term, voterConfigs: sender.electionConfigs(term), hasVoted })
      : undefined,
    ...(request.type === 'AppendEntries' ? checkAppendEntries(index, sender, request, news) : []),
  ];
}

function checkAppendEntries(
  { commits }: MessageIndex,
  leader: NodeState,
  request: AppendEntries,
  { advancesCommit = false, newConfigs = [] }: RequestNews,
): Results {
  const { name } = leader;
  const entryTerms = positionsIn(request).map((entry) =>
    checkEntryKeepsTerm(name, { kind: 'sent', leaderTerm: request.term, entry }),
  );
  if (leader.mayBeSoleVoter) return entryTerms;
  return [
    ...entryTerms,
    advancesCommit ? checkNewCommit(leader, request) : undefined,
    ...newConfigs.map((config) =>
      checkOneChangeAtATime(name, { ...config, commitIndex: commits.highestIndex }),
    ),
  ];
}

/**
 * Checks a leader's commit index when the earlier messages do not justify it. Either no quorum has the entry,
 * or the leader committed an entry of an earlier term by counting replicas.
 */
function checkNewCommit(
  leader: NodeState,
  { term, leaderCommit: index }: AppendEntries,
): Violation | undefined {
  const hasEntry = (voter: NodeId): boolean => leader.isReplica(voter, term, index);
  const voterConfigs = leader.voterConfigs.toReversed();
  // An entry that every voter has can never be overwritten, whatever its term (Raft §5.4.2).
  const isOnAll = voterConfigs.some(({ voters, outgoing }) => [...voters, ...outgoing].every(hasEntry));
  if (isOnAll) return undefined;
  return (
    checkCommitQuorum(leader.name, { entry: { index }, voterConfigs, hasEntry, observed: 'acknowledged' }) ??
    checkCommitInOwnTerm(leader.name, term, { index })
  );
}

/** Checks that a vote request reports a log with every entry that the candidate is known to have stored. */
export function checkCandidateLog(candidate: NodeState, request: RequestVote): Violation | undefined {
  const {
    name,
    incarnation,
    snapshot: { lastEntry },
  } = candidate;
  // Skip the check if the entry came from a leader whose term is at least the vote request's term. The
  // candidate may have received that entry after it sent the request.
  if (lastEntry === undefined || lastEntry.leaderTerm >= request.term) return undefined;
  if (mayBeUnpersisted(lastEntry, incarnation)) return undefined;
  const facts: CandidateLog = {
    kind: 'candidate-log',
    claimedLast: { index: request.lastLogIndex, term: request.lastLogTerm },
    storedEntry: lastEntry,
    leaderTerm: lastEntry.leaderTerm,
    wasLeader: lastEntry.wasLeader,
    hasRestarted: lastEntry.incarnation !== incarnation,
  };
  return (
    checkLogMatching(name, facts) ??
    checkLeaderAppendOnly(name, facts) ??
    checkOnlyConflictsTruncated(name, facts) ??
    checkLogSurvivesRestart(name, facts)
  );
}

function checkResponse(
  index: MessageIndex,
  { from, to, request, receiverBefore: before }: Exchange,
  response: RpcResponse,
): Results {
  if (before === undefined || response.isTermInferred === true) return [];
  const responder = index.node(to);
  // Skip the response if the responder's disk was wiped after the request, because it is unknown whether the
  // response was sent before or after the wipe.
  if (before.diskWipes !== responder.snapshot.diskWipes) return [];
  const hasRestarted = before.term.incarnation !== responder.incarnation;
  const termResult = showsOwnTerm(request, response)
    ? checkTermNeverDecreases(to, { term: response.term, previousTerm: before.term.value, hasRestarted })
    : undefined;
  if (request.type !== 'RequestVote' || !isBindingVoteRequest(request) || response.voteGranted !== true)
    return [termResult];
  // A vote for the node that already leads the term decides nothing. Some implementations record the leader as
  // their vote, or repeat a vote without comparing logs again, and so grant the leader's delayed request.
  if (responder.leaderIn(request.term) === from) return [termResult];
  return [
    termResult,
    checkVote(responder, from, request.term),
    checkVoterLog(responder, from, request, before.lastEntry),
  ];
}

function checkVote(voter: NodeState, candidate: NodeId, term: number): Violation | undefined {
  const first = voter.firstVoteIn(term);
  const hasRestarted = first?.incarnation !== voter.incarnation;
  return checkOneVotePerTerm(voter.name, {
    term,
    vote: candidate,
    previousVote: first?.candidate,
    hasRestarted,
  });
}

/** @param voterLast the last entry that the voter was known to have when the request was sent */
function checkVoterLog(
  voter: NodeState,
  candidate: NodeId,
  { term, lastLogIndex, lastLogTerm }: RequestVote,
  voterLast: StoredEntry | undefined,
): Violation | undefined {
  // A later leader may have overwritten the voter's last entry between the request and the vote.
  if (voterLast === undefined || voterLast.leaderTerm !== voter.snapshot.lastEntry?.leaderTerm)
    return undefined;
  if (mayBeUnpersisted(voterLast, voter.incarnation)) return undefined;
  const candidateLast = { index: lastLogIndex, term: lastLogTerm };
  return checkElectionRestriction(voter.name, { term, candidate, candidateLast, voterLast, isGranted: true });
}

/**
 * Returns whether a restart can have lost the entry. A leader is allowed to send entries before it persists
 * them.
 */
function mayBeUnpersisted(entry: StoredEntry, incarnation: number): boolean {
  return entry.wasLeader && entry.incarnation !== incarnation;
}
