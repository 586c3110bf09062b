/** Requests the node's vote on behalf of a fake peer. */
import { checkElectionRestriction } from '../../check/invariants/rules/elections.ts';
import type { RpcResponse, RequestVote } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isUpToDate, type Position } from '../../check/invariants/term-log.ts';
import { isCampaign, logEndIn } from './calls.ts';
import { probeLogEnd } from './log-end.ts';
import { errorFor, Inconclusive } from './outcome.ts';
import { realNode } from './settings.ts';
import type { Harness } from './harness.ts';
import { isGrant, type Timeout } from './witness.ts';
import type { Violation, ViolationError } from '../../check/invariants/violation.ts';
import { prematureWaitMs } from './actions.ts';

/** @param last the index and term of the candidate's last log entry */
export function voteRequest(term: number, last: Position): RequestVote {
  return { type: 'RequestVote', term, lastLogIndex: last.index, lastLogTerm: last.term };
}

/**
 * Returns a vote request with the `transfer` flag, if the node supports that flag. The flag makes the node
 * handle the request even if it has a leader. Without the flag, such a node may ignore the request.
 */
export function urgentVoteRequest({ features }: Harness, term: number, last: Position): RequestVote {
  return { ...voteRequest(term, last), ...(features.includes('transfer') && { transfer: true }) };
}

/**
 * Sends one vote request. The node is isolated until it responds, so that it cannot be elected in the
 * meantime.
 */
export async function requestVote(
  harness: Harness,
  candidate: NodeId,
  term: number,
  last: Position = harness.peers.follower(candidate).log.last,
  withinMs?: number,
): Promise<RpcResponse | undefined> {
  if (term < 1) throw new Inconclusive('n1 increments its term for an election', 'it stayed in term 0');
  const call = urgentVoteRequest(harness, term, last);
  const response = await harness.peers.whileIsolated(() => harness.peers.call(candidate, call, withinMs));
  harness.judge.throwIfViolated();
  return response;
}

/**
 * Requests the node's vote repeatedly, each time in a new term, until the vote is granted. A node is allowed
 * to reject or ignore the first requests, while it still believes that it has a leader.
 * @returns the term in which the vote was granted
 */
export async function getVote(
  harness: Harness,
  candidate: NodeId,
  last: Position = harness.peers.follower(candidate).log.last,
): Promise<number> {
  harness.stopLeader();
  // Isolate the node so that it cannot be elected in the meantime. As leader, it could ignore the vote
  // requests.
  return harness.peers.whileIsolated(async () => {
    const since = harness.peers.received.length;
    let term = 0;
    const refusals: Refusal[] = [];
    const campaign = async (): Promise<RpcResponse | undefined> => {
      term = harness.peers.newTerm();
      const response = await requestVote(harness, candidate, term, last);
      // Some nodes only adopt the new term at the first request, and vote when the candidate repeats it.
      if (response?.voteGranted !== false) return response;
      const again = await requestVote(harness, candidate, term, last);
      // A node that still believes in a leader keeps its own term.
      if (again?.voteGranted === false && again.term === term)
        refusals.push({ term, response: again, atMs: harness.time.nowMs });
      return again;
    };
    const { result, timeout } = await harness.time.retry(campaign, isGrant);
    if (timeout === undefined) return term;
    const precondition = `n1 votes for ${candidate}, whose log is as up to date as its own`;
    // The node is right to refuse, also in silence, if it has entries that the candidate lacks.
    const ownRequest = harness.peers.rpcsSince(since).findLast(isCampaign);
    if (result === undefined && (ownRequest === undefined || isUpToDate(last, logEndIn(ownRequest))))
      throw new Inconclusive(precondition, 'it did not respond', timeout, 'votes-for-newer-logs');
    const voterLast = logEndIn(await probeLogEnd(harness));
    const refusal = {
      term: refusals[0]?.term ?? term,
      candidate,
      candidateLast: last,
      voterLast,
      isGranted: false,
    };
    const found = checkElectionRestriction(realNode, refusal);
    if (found === undefined)
      throw new Inconclusive(precondition, `its own log ends at ${voterLast.index} (term ${voterLast.term})`);
    throw await lastingRefusal(harness, found, refusal, refusals, timeout);
  });
}

interface Refusal {
  readonly term: number;
  readonly response: RpcResponse;
  readonly atMs: number;
}

/** Ends the test case, and shows the first and the last of the refusals. */
async function lastingRefusal(
  harness: Harness,
  found: Violation,
  { candidate, candidateLast }: { readonly candidate: NodeId; readonly candidateLast: Position },
  refusals: readonly Refusal[],
  timeout: Timeout,
): Promise<ViolationError> {
  const { judge, time } = harness;
  const expected = `a vote for ${candidate} in one of many terms, because there is no leader`;
  const [first, last] = [refusals[0], refusals.at(-1)];
  const details = { expected, subject: last?.response ?? timeout, because: [first?.response] };
  const error = errorFor(found, details);
  // The damage to the log is the better evidence.
  if (judge.hasWrongLog) return error;
  judge.transcript.endMs = last?.atMs ?? time.repeatsFromMs;
  // From here on, nothing else counts against the node.
  judge.violation = error;
  if (await votesForLaterLog(harness, candidate, candidateLast))
    return (judge.violation = errorFor(found, { ...details, proves: found.rule }));
  const terms = first && last ? `every new term from ${first.term} to ${last.term}` : 'every new term';
  const message = `n1 refused to vote for ${candidate} in ${terms}, although it had no leader`;
  return (judge.violation = errorFor({ ...found, message }, details));
}

/** A refusal is due to the candidate's log only if the node grants the same request with a later log. */
async function votesForLaterLog(harness: Harness, candidate: NodeId, { index }: Position): Promise<boolean> {
  const term = harness.peers.newTerm();
  const call = urgentVoteRequest(harness, term, { index: index + 2, term: term - 1 });
  return isGrant(await harness.peers.call(candidate, call, prematureWaitMs));
}

/**
 * Calls `prepare` to get a term. Each candidate in turn then requests the node's vote in that term. If the
 * node is already in a later term, its rejections prove nothing, so the function starts over. The harness
 * checks the votes; this function does not.
 * @param prepare is told to hurry once the node has left its term too early in several attempts
 * @returns the node's last response in that term, or undefined if the node ignored the request
 */
export async function requestVoteIn(
  harness: Harness,
  prepare: (isHurried: boolean) => Promise<number>,
  candidates: readonly NodeId[],
  pauseMs = 0,
): Promise<RpcResponse | undefined> {
  for (let tries = 0; tries < laterTermsMax; tries += 1) {
    const term = await prepare(tries >= laterTermsMax / 2);
    const responses: (RpcResponse | undefined)[] = [];
    for (const candidate of candidates) {
      const response = await requestVote(harness, candidate, term, undefined, prematureWaitMs);
      const current = response?.term ?? (await probeTerm(harness, candidate, term));
      if (current <= term || response?.voteGranted === true) responses.push(response);
      if (pauseMs > 0) await harness.peers.whileIsolated(() => harness.time.wait(pauseMs));
    }
    if (responses.length > 0) return responses.at(-1);
  }
  throw new Inconclusive(
    'n1 receives the vote request in its current term',
    'it was in a later term each time',
  );
}

/** The request races with the node's election timer. Losing every time is only inconclusive. */
const laterTermsMax = 10;

/**
 * Returns the node's current term, which is `term` or later. The function sends an AppendEntries with an
 * outdated term, because a response also shows that the node has processed the earlier requests of the peer
 * `from`. A node may ignore such a request, and then its own RPCs have to show its term.
 */
async function probeTerm({ peers }: Harness, from: NodeId, term: number): Promise<number> {
  const nothing = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
  const outdated = { type: 'AppendEntries' as const, term: term - 1, ...nothing };
  const response =
    term > 1 ? await peers.whileIsolated(() => peers.call(from, outdated, prematureWaitMs)) : undefined;
  return response?.term ?? Math.max(term, ...peers.rpcsSince(0).map((call) => call.term));
}
