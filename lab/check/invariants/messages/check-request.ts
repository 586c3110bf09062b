/** Checks a request against the earlier messages of its sender, and against the logs of earlier leaders. */
import type { NodeId } from '../../../formats/history/history.ts';
import type { AppendEntries, Call, RequestVote } from '../../../formats/history/rpc.ts';
import { hasSameVoters, mayCommit, type VoterConfig } from '../quorums.ts';
import { checkCommitInOwnTerm, checkCommitQuorum, checkLeaderCompleteness } from '../rules/commits.ts';
import { checkLogSurvivesRestart } from '../rules/durability.ts';
import { checkElectionQuorum, checkOneLeaderPerTerm, checkReportedLogEnd } from '../rules/elections.ts';
import type { CandidateLog } from '../rules/log-loss.ts';
import {
  checkChangeAfterOwnCommit,
  checkOneChangeAtATime,
  checkQuorumsIntersect,
} from '../rules/membership.ts';
import {
  checkEntryKeepsTerm,
  checkLeaderAppendOnly,
  checkLogMatching,
  checkOnlyConflictsTruncated,
} from '../rules/replication.ts';
import type { Violation } from '../violation.ts';
import { citing, type CitedMessages, type MessageViolation } from './citations.ts';
import type { Commits } from './commits.ts';
import { sortedVoters } from './configurations.ts';
import { mayHaveSameCommand, type SentEntry } from './entries.ts';
import type { RpcExchange, MessageIndex } from './message-index.ts';
import type { NodeState, RequestNews } from './node-state.ts';
import { entriesShownBy, positionsIn } from './rpc-facts.ts';

export type RequestViolations = readonly (MessageViolation | undefined)[];

function asSymptom(
  symptom: Required<MessageViolation>['symptom'],
  found: MessageViolation | undefined,
): MessageViolation | undefined {
  return found && { ...found, symptom };
}

export function checkRequest(
  index: MessageIndex,
  { from, request, newEntries }: RpcExchange,
  news: RequestNews,
): RequestViolations {
  const sender = index.node(from);
  const { type, term } = request;
  const { unknownEntry: entry } = news;
  const unknown = entry && { entry, receivedTerms: sender.received.termsAt(entry.index) };
  const citeReceived = (): CitedMessages => [entry && sender.received.requestWith(entry.index)];
  if (type === 'RequestVote')
    return [
      checkCandidateLog(sender, request) ??
        asSymptom('unknown-entry', citing(checkReportedLogEnd(from, unknown), citeReceived)),
    ];
  const hasVoted = (voter: NodeId): boolean => sender.hasVoteOf(voter, term);
  const results = [
    // Check the election quorum only at the leader's first request, because the voters may change later.
    news.isFirstAsLeader === true
      ? citing(
          checkElectionQuorum(from, { term, voterConfigs: sender.electionConfigs(term), hasVoted }),
          () => sender.electionIn(term),
        )
      : undefined,
    ...(type === 'AppendEntries' ? checkAppendEntries(index, sender, request, news) : []),
    ...newEntries.map((sent) => checkCommand(index, sent) ?? checkConfiguration(index, sent)),
    asSymptom('contradicted-commit', checkAgainstCommits(index.commits, from, request)[0]),
  ];
  if (unknown === undefined || index.hasGap || results.some((found) => found !== undefined)) return results;
  const facts = {
    kind: 'unknown',
    leaderTerm: term,
    isSnapshot: type === 'InstallSnapshot',
    ...unknown,
  } as const;
  const found = checkEntryKeepsTerm(from, facts) ?? checkLogMatching(from, facts);
  return [asSymptom('unknown-entry', citing(found, citeReceived))];
}

function checkAppendEntries(
  { commits, entries, hasGap }: MessageIndex,
  leader: NodeState,
  request: AppendEntries,
  news: RequestNews,
): RequestViolations {
  const { name } = leader;
  const { term, leaderCommit } = request;
  // Even a guessed `prevLogTerm` cannot be later than the term in which the request was built.
  const entry = positionsIn(request).find((position) => position.term > term);
  return [
    entry &&
      citing(checkEntryKeepsTerm(name, { kind: 'sent', leaderTerm: term, entry }), () => [
        entries.at(entry)?.request,
      ]),
    news.advancesCommitIn !== undefined && !leader.mayCommitAlone
      ? citing(checkNewCommit(leader, term, leaderCommit, news.advancesCommitIn), () => [
          ...leader.replicationOf(term, leaderCommit),
          leader.successWithout(term, leaderCommit),
        ])
      : undefined,
    // Without a gap, the vote count has already shown that one of two leaders was not elected.
    hasGap
      ? citing(checkOneLeaderPerTerm(name, term, commits.firstLeaderOf(term) ?? name), () =>
          leader.electionIn(term),
        )
      : undefined,
  ];
}

/** Checks a request against the entries that earlier leaders reported as committed (Raft §5.4). */
function checkAgainstCommits(commits: Commits, from: NodeId, request: Call): readonly MessageViolation[] {
  if (request.type === 'InstallSnapshot') {
    const last = { index: request.lastIncludedIndex, term: request.lastIncludedTerm };
    const committed = commits.entryAt(last.index);
    const violation =
      committed &&
      citing(
        checkEntryKeepsTerm(from, {
          kind: 'snapshot',
          last,
          committedBy: committed.node,
          committedTerm: committed.entryTerm,
        }),
        () => committed.shownBy,
      );
    return violation === undefined ? [] : [violation];
  }
  if (request.type !== 'AppendEntries') return [];
  return entriesShownBy(request).flatMap(({ index, term }) => {
    const committed = commits.entryAt(index);
    if (committed === undefined || term === committed.entryTerm) return [];
    const log = { base: { index: 0, term: 0 }, termAt: () => term };
    const found = checkLeaderCompleteness({ node: from, term: request.term, log }, committed);
    return citing(found, () => committed.shownBy) ?? [];
  });
}

/** Checks that a command equals the command of any earlier entry with the same index and term. */
function checkCommand({ entries, tracking }: MessageIndex, sent: SentEntry): MessageViolation | undefined {
  const first = entries.at(sent) ?? sent;
  if (first === sent) return undefined;
  const isSameCommand = mayHaveSameCommand(first.entry, sent.entry, tracking.isCompact === true);
  const found = checkLogMatching(sent.sender, {
    kind: 'shared-entry',
    entry: first,
    other: first.sender,
    isSameCommand,
  });
  return citing(found, () => [first.request]);
}

/** Checks a configuration that a leader has appended against the previous one in its log. */
function checkConfiguration(messages: MessageIndex, sent: SentEntry): MessageViolation | undefined {
  const { sender, index, term, entry, isSendersOwn } = sent;
  if (entry.configuration === undefined || !isSendersOwn) return undefined;
  const previous = configurationBefore(messages, sent);
  const known = [
    ...messages.tracking.voterConfigs,
    ...messages.configurations.sent.map(({ config }) => config),
  ];
  const { commitRule } = messages.node(sender);
  // A leader that is a quorum by itself commits without any message.
  if (
    previous === undefined ||
    known.some((config) => mayCommit(config, (voter) => voter === sender, commitRule))
  )
    return undefined;
  const next = sortedVoters(entry.configuration);
  const commitIndex = messages.commits.highestIndex;
  // Joint consensus is safe without a commit in the leader's term. So is a change on top of a log that is all
  // committed, in designs where a configuration takes effect when it is applied.
  const isSingleChange =
    previous.outgoing.length + next.outgoing.length === 0 && !hasSameVoters(previous, next);
  const inheritedIndex = messages.node(sender).inheritedIndex(term);
  const hasCommittedInTerm = commitIndex >= inheritedIndex;
  const ofPrevious =
    checkOneChangeAtATime(sender, { index, previousIndex: previous.ownIndex, commitIndex }) ??
    checkQuorumsIntersect(sender, previous, next);
  const ofTerm = isSingleChange
    ? checkChangeAfterOwnCommit(sender, { term, index, hasCommittedInTerm })
    : undefined;
  return (
    citing(ofPrevious, () => [previous.request]) ??
    citing(ofTerm, () => [messages.commits.requestWith(term, inheritedIndex + 1)])
  );
}

/**
 * Returns undefined if an entry in between was never sent. `ownIndex` is the configuration's log index, if the
 * same leader appended it.
 */
function configurationBefore(
  { entries, commits, tracking }: MessageIndex,
  sent: SentEntry,
): (VoterConfig & { readonly ownIndex?: number; readonly request?: Call }) | undefined {
  // An entry with such an index can be its own predecessor.
  if (!Number.isSafeInteger(sent.index)) return undefined;
  for (let position = sent.previous; ;) {
    const found = entries.at(position);
    if (found === undefined)
      return position.index <= commits.initialIndex ? tracking.voterConfigs[0] : undefined;
    const { configuration } = found.entry;
    if (configuration !== undefined)
      return {
        ...sortedVoters(configuration),
        request: found.request,
        ...(found.term === sent.term && { ownIndex: found.index }),
      };
    position = found.previous;
  }
}

/**
 * Checks a leader's commit index when the earlier messages do not justify it. Either no quorum has the entry,
 * or the leader committed an entry of an earlier term by counting replicas.
 */
export function checkNewCommit(
  leader: NodeState,
  term: number,
  index: number,
  voterConfigs = leader.leaderConfigs,
): Violation | undefined {
  const hasEntry = (voter: NodeId): boolean => leader.isReplica(voter, term, index);
  const replicas = { entry: { index }, voterConfigs, hasEntry, observed: 'acknowledged' } as const;
  return (
    checkCommitQuorum(leader.name, replicas, leader.commitRule) ??
    checkCommitInOwnTerm(leader.name, term, { index })
  );
}

/** Checks that a vote request reports a log with every entry that the candidate is known to have stored. */
export function checkCandidateLog(candidate: NodeState, request: RequestVote): MessageViolation | undefined {
  const {
    name,
    incarnation,
    recovered,
    snapshot: { lastEntry },
  } = candidate;
  // Skip the check if the entry came from a leader whose term is at least the vote request's term. The
  // candidate may have received that entry after it sent the request.
  if (lastEntry === undefined || lastEntry.leaderTerm >= request.term) return undefined;
  const cut = recovered.acceptanceUpTo(request.lastLogIndex);
  const facts: CandidateLog = {
    kind: 'candidate-log',
    claimedLast: { index: request.lastLogIndex, term: request.lastLogTerm },
    storedEntry: lastEntry,
    leaderTerm: lastEntry.leaderTerm,
    wasLeader: lastEntry.wasLeader,
    hasRestarted: lastEntry.incarnation !== incarnation && !recovered.hasShown(lastEntry),
    mayBeCut: cut !== undefined,
  };
  const cite = (): CitedMessages => [lastEntry.shownBy, cut];
  return (
    asSymptom(
      'lost-entry',
      citing(checkLogSurvivesRestart(name, facts) ?? checkLogMatching(name, facts), cite),
    ) ??
    (lastEntry.incarnation === incarnation ? citing(checkLeaderAppendOnly(name, facts), cite) : undefined) ??
    asSymptom('lost-entry', citing(checkOnlyConflictsTruncated(name, facts), cite))
  );
}
