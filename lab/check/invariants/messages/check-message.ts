/**
 * The monitor's check of one message. Runs, simulations and conformance tests all call it, right after they add
 * the message to their `MessageIndex`. It holds whether messages are delayed, reordered, lost or repeated.
 */
import type { NodeId } from '../../../formats/history/history.ts';
import type { RpcResponse, AppendEntries, RequestVote } from '../../../formats/history/rpc.ts';
import {
  checkElectionRestriction,
  checkOneVotePerTerm,
  checkTermNeverDecreases,
} from '../rules/elections.ts';
import {
  checkAcknowledgedEntry,
  checkAppendConsistency,
  checkStaleTermIgnored,
} from '../rules/replication.ts';
import type { Position } from '../term-log.ts';
import { assert, assertAtMost } from './assert.ts';
import { checkRequest, type RequestViolations } from './check-request.ts';
import { citing, type MessageViolation } from './citations.ts';
import type { RpcExchange, IndexedMessage, MessageIndex } from './message-index.ts';
import type { Arrival, NodeState } from './node-state.ts';
import { actsOn, isBindingVoteRequest, showsOwnTerm } from './rpc-facts.ts';

/**
 * Returns an empty list if the `MessageIndex` does not track the sender. Throws `MonitorError` if the index
 * contradicts itself.
 */
export function checkMessage(
  index: MessageIndex,
  { exchange, response }: IndexedMessage,
): readonly MessageViolation[] {
  const sender = response === undefined ? exchange.from : exchange.to;
  if (!index.tracking.isTracked(sender)) return [];
  index.node(sender).assertConsistent(exchange.request.term);
  const results =
    response === undefined
      ? checkRequestAndOwnVote(index, exchange)
      : checkResponse(index, exchange, response);
  const violations = results.filter((found) => found !== undefined);
  for (const { node } of violations) assert(node === sender, 'a message is evidence only against its sender');
  return violations;
}

function checkRequestAndOwnVote(index: MessageIndex, exchange: RpcExchange): RequestViolations {
  const { from, request, news } = exchange;
  assert(news !== undefined, 'a request is recorded before it is checked');
  const ownVote = isBindingVoteRequest(request) ? checkVote(index.node(from), from, request.term) : undefined;
  return [...checkRequest(index, exchange, news), ownVote];
}

function checkResponse(index: MessageIndex, exchange: RpcExchange, response: RpcResponse): RequestViolations {
  const { from, to, request, receiverBefore: before } = exchange;
  if (before === undefined || response.isTermInferred === true) return [];
  const responder = index.node(to);
  // Skip the response if the responder's disk was wiped after the request, because it is unknown whether the
  // response was sent before or after the wipe.
  if (before.diskWipes !== responder.snapshot.diskWipes) return [];
  const termResult = checkTerm(responder, exchange, response, before);
  // An acknowledgement of a later term is about that term's log. It may have been paired with an ignored request.
  if (request.type === 'AppendEntries' && response.success === true && response.term <= request.term)
    return [termResult ?? checkAcknowledgement(index, exchange, request, response)];
  if (request.type !== 'RequestVote' || !isBindingVoteRequest(request) || response.voteGranted !== true)
    return [termResult];
  // A vote for the node that already leads the term decides nothing. Some implementations record the leader as
  // their vote, or repeat a vote without comparing logs again, and so grant the leader's delayed request.
  if (responder.leaderIn(request.term)?.name === from) return [termResult];
  return [
    termResult,
    checkVote(responder, from, request.term),
    checkVoterLog(responder, from, request, before),
  ];
}

function checkTerm(
  responder: NodeState,
  { from, request }: RpcExchange,
  response: RpcResponse,
  before: Arrival,
): MessageViolation | undefined {
  const { name, incarnation, snapshot } = responder;
  assertAtMost(before.term.value, snapshot.term.value, 'only a wipe lowers a node’s highest term');
  const hasRestarted = before.term.incarnation !== incarnation;
  // The acknowledgement of a retry may have been created for the first attempt, in the term of that time.
  const mayBeOlder =
    before.isRepeat && !hasRestarted && request.type === 'AppendEntries' && response.term === request.term;
  const decrease =
    showsOwnTerm(request, response) && !mayBeOlder
      ? checkTermNeverDecreases(name, { term: response.term, previousTerm: before.term.value, hasRestarted })
      : undefined;
  if (decrease !== undefined || before.isRepeat || !actsOn(request, response))
    return citing(decrease, () => [before.term.shownBy]);
  // A restart while the request was in flight may have lost a term that the node had not persisted yet.
  const term = before.stateLosses === snapshot.stateLosses ? before.reachedTerm : before.term.value;
  const isVote = request.type === 'RequestVote';
  const stale = checkStaleTermIgnored(name, {
    kind: 'request',
    term,
    sender: from,
    requestTerm: request.term,
    isVote,
  });
  return citing(stale, () => [
    term === before.term.value ? before.term.shownBy : responder.firstRequestIn(term),
  ]);
}

function checkAcknowledgement(
  messages: MessageIndex,
  { from: leader, to }: RpcExchange,
  { term, prevLogIndex, prevLogTerm, entries }: AppendEntries,
  { matchIndex }: RpcResponse,
): MessageViolation | undefined {
  const { commits } = messages;
  const previous = { index: prevLogIndex, term: prevLogTerm };
  const follower = messages.node(to);
  // A follower need not compare terms at an index that it has committed, so the leader's real entry will do too.
  const mayHaveCommitted = (): boolean =>
    prevLogIndex <= commits.highestIndex &&
    messages.tracking.isTracked(leader) &&
    realTermsAt(messages, leader, previous).some((real) => follower.mayMatch({ ...previous, term: real }));
  // Some followers report success for any request without entries, or reject with a lower match index.
  if (
    entries.length > 0 &&
    (matchIndex ?? Infinity) >= prevLogIndex &&
    !follower.mayMatch(previous) &&
    !mayHaveCommitted()
  ) {
    const receivedTerms = follower.received.termsAt(prevLogIndex);
    const { lastIndex } = follower.received;
    const mismatch = checkAppendConsistency(to, {
      kind: 'accepted',
      leader,
      entry: previous,
      receivedTerms,
      lastIndex,
    });
    return citing(mismatch, () => [follower.received.requestWith(Math.min(prevLogIndex, lastIndex))]);
  }
  // Committed entries are in every leader's log, so a follower may always acknowledge them.
  if (matchIndex === undefined || matchIndex <= commits.highestIndex) return undefined;
  const unsent = checkAcknowledgedEntry(to, {
    term,
    leader,
    matchIndex,
    sentIndex: commits.lastIndexSentBy(leader, term),
  });
  return citing(unsent, () => [follower.received.requestWith(matchIndex)]);
}

/** Returns the terms that a leader's entry can have if `previous` is known to be a wrong guess. */
function realTermsAt(messages: MessageIndex, leader: NodeId, previous: Position): readonly number[] {
  const state = messages.node(leader);
  return state.mayHave(previous) ? [] : state.received.termsAt(previous.index);
}

function checkVote(voter: NodeState, candidate: NodeId, term: number): MessageViolation | undefined {
  const first = voter.firstVoteIn(term);
  assert(first !== undefined, 'a vote is recorded before it is checked');
  const hasRestarted = first.incarnation !== voter.incarnation;
  const secondVote = checkOneVotePerTerm(voter.name, {
    term,
    vote: candidate,
    previousVote: first.candidate,
    hasRestarted,
  });
  return citing(secondVote, () => [first.shownBy, voter.leaderIn(term)?.shownBy]);
}

/** Compares the candidate's log with the last entry that the voter was known to have before the request arrived. */
function checkVoterLog(
  voter: NodeState,
  candidate: NodeId,
  { term, lastLogIndex, lastLogTerm }: RequestVote,
  { lastEntry: voterLast, isRepeat }: Arrival,
): MessageViolation | undefined {
  // Between the request and the vote, a later leader or a restart may have removed that entry.
  const now = voter.snapshot.lastEntry;
  if (voterLast === undefined || voterLast.leaderTerm !== now?.leaderTerm || now.index < voterLast.index)
    return undefined;
  // A repeated vote may have been cast before the winner of this term sent the entry.
  if (isRepeat && voterLast.leaderTerm >= term) return undefined;
  const candidateLast = { index: lastLogIndex, term: lastLogTerm };
  const vote = { term, candidate, candidateLast, voterLast, isGranted: true };
  return citing(checkElectionRestriction(voter.name, vote), () => [voterLast.shownBy]);
}
