/** Actions that several test cases share. */
import { checkElectionRestriction } from '../../check/invariants/rules/elections.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import type { Call, RpcResponse, RequestVote } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isUpToDate, type Position } from '../../check/invariants/term-log.ts';
import { lastIndexIn, isAppend, isCampaign, isVoteRequest, logEndIn } from './calls.ts';
import { onlyVotesOf } from './delivery.ts';
import { probeLogEnd } from './log-end.ts';
import { completes, errorFor, ignoreNoResponse, Inconclusive } from './outcome.ts';
import { realNode } from './settings.ts';
import type { FakeLeader } from './fake-leader.ts';
import type { FakeLog } from './fake-log.ts';
import type { CallPredicate } from './peers.ts';
import type { Harness } from './harness.ts';
import { isGrant } from './witness.ts';
import type { Violation, ViolationError } from '../../check/invariants/violation.ts';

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
 * Cluster settings for test cases that restart the node. The election timeouts are long, so that the test
 * case can examine the restarted node before the node starts an election.
 */
export const afterRestart = { powerCuts: true, electionMs: [1_000, 1_500] } as const;

/** How long a slow node may take to begin a requested leadership transfer. */
const transferRequestMs = 4_000;

/**
 * How long to watch for a response that the node must not send yet. This is long enough for a faulty node to
 * respond, and short enough that a leader does not step down in the meantime.
 */
export const prematureWaitMs = 150;

/**
 * Waits for a response that a correct node must not send yet, and resolves with undefined if none comes. On
 * an overloaded machine the node may get no CPU time during `ms`. So after `ms`, the wait continues until the
 * node has responded to a /status request, which shows that the node has run. A response is not premature if a
 * disk stall may have ended by itself before it.
 */
export async function prematureResponse<T>(
  harness: Harness,
  response: Promise<T>,
  ms = prematureWaitMs,
): Promise<T | undefined> {
  const premature = response.then((value) => (harness.disk.stallLeftMs > 0 ? value : undefined));
  const inTime = await harness.time.within(premature, ms);
  if (inTime !== undefined) return inTime;
  const [, timeoutMs] = harness.settings.electionMs;
  // The timeout is needed because a node that is blocked on its disk may serve nothing.
  const other = harness.client.operate('GET', '/status', { timeoutMs }).catch(ignoreNoResponse);
  return Promise.race([premature, other.then(() => undefined)]);
}

/**
 * Waits until the node has sent several heartbeats to n4 in `term`. The heartbeats reveal the node's commit
 * index.
 */
export async function waitForHeartbeats(harness: Harness, term: number): Promise<void> {
  const since = harness.peers.received.length;
  const count = (): number => {
    let [heartbeats, sent] = [0, 0];
    for (const { to, call } of harness.peers.received.slice(since)) {
      if (to !== 'n4' || !isAppend(call) || call.term !== term) continue;
      // Appends with new entries are not counted, because many of them can be sent at once.
      if (lastIndexIn(call) <= sent) heartbeats += 1;
      sent = Math.max(sent, lastIndexIn(call));
    }
    return heartbeats;
  };
  await harness.time.until('n1 keeps sending heartbeats', () => count() >= heartbeatsAwaited);
}

/** More than one, because a heartbeat may have been sent before the node handled its latest responses. */
const heartbeatsAwaited = 4;

/**
 * Waits until the node, as leader, has repaired its followers' logs. Some leaders do that only when they have a
 * new entry to send. That is a bug of its own, so the node is sent a write if it does not act by itself.
 * @param rule the rule under which the failure is filed if the write does not help either
 */
export async function waitForRepair(
  { time, client, settings }: Harness,
  precondition: string,
  isRepaired: () => boolean,
  rule: RaftRuleName,
): Promise<void> {
  if (await completes(time.until(precondition, isRepaired, { withinMs: 2 * settings.electionMs[1] }))) return;
  void client.write('z', 'one');
  await time.until(precondition, isRepaired, { requiredBy: () => rule, proves: () => 'followers-catch-up' });
}

/**
 * Makes the fake peer n2 the leader. For each of `values`, n2 replicates a write of that value to key x,
 * without committing it.
 */
export function followLeader(harness: Harness, ...values: readonly string[]): Promise<FakeLeader> {
  const leader = harness.lead('n2').write('x', ...values);
  return leader.replicate();
}

/** Waits until the node requests votes in a term greater than the term `earlier`. */
export function waitForElection(harness: Harness, earlier = 0): Promise<RequestVote> {
  const since = harness.peers.received.length;
  const requests = (): RequestVote[] => harness.peers.rpcsSince(since).filter(isVoteRequest);
  return harness.time.until('n1 starts an election', () => requests().find(({ term }) => term > earlier), {
    requiredBy: () =>
      harness.ruleRequiringElection(since) === 'voters-campaign' ? 'voters-campaign' : undefined,
    proves: () => harness.peers.ruleOfSilence(since),
  });
}

/**
 * Stops the fake leader and waits until the node starts an election. Only the peers in `voters` receive the
 * node's vote requests.
 */
export function startCampaign(
  harness: Harness,
  earlier = 0,
  voters: readonly NodeId[] = [],
): Promise<RequestVote> {
  harness.stopLeader();
  harness.peers.deliveryFilter = onlyVotesOf(...voters);
  return waitForElection(harness, earlier);
}

/** Stops the fake leader, then restarts the node after a power cut. */
export function restartWithoutLeader(harness: Harness): Promise<void> {
  harness.stopLeader();
  return harness.restart();
}

export async function pauseNode({ judge, cluster }: Harness): Promise<void> {
  judge.event('n1 is paused (SIGSTOP)', 'paused');
  await cluster.pause(realNode);
}

const inputNames = { tick: 'its tick', request: 'requests', response: 'responses', client: 'clients' };

/** Resumes the node once everything that was sent to it has arrived. */
export async function resumeNode({ judge, cluster, time, heartbeatMs, inputOrder }: Harness): Promise<void> {
  await time.wait(heartbeatMs);
  const order = inputOrder?.map((kind) => inputNames[kind]).join(', then ');
  judge.event(`n1 is resumed (SIGCONT)${order === undefined ? '' : `, and handles ${order}`}`, 'up');
  await cluster.resume(realNode);
}

/** Resets the log of a peer to the entries that every log starts with. */
export function clearLog(harness: Harness, peer: NodeId): FakeLog {
  const { log } = harness.peers.follower(peer);
  log.clear(harness.commands.first);
  return log;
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
    throw await lastingRefusal(harness, found, refusal, refusals);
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
): Promise<ViolationError> {
  const { judge, time } = harness;
  const expected = `a vote for ${candidate} in one of many terms, because there is no leader`;
  const [first, last] = [refusals[0], refusals.at(-1)];
  const error = errorFor(found, { expected });
  // The damage to the log is the better evidence.
  if (judge.hasWrongLog) return error;
  judge.transcript.endMs = last?.atMs ?? time.repeatsFromMs;
  if (last !== undefined) judge.transcript.markWitness(last.response);
  // From here on, nothing else counts against the node.
  judge.violation = error;
  if (await votesForLaterLog(harness, candidate, candidateLast))
    return (judge.violation = errorFor(found, { expected, proves: found.rule }));
  const terms = first && last ? `every new term from ${first.term} to ${last.term}` : 'every new term';
  const message = `n1 refused to vote for ${candidate} in ${terms}, although it had no leader`;
  return (judge.violation = errorFor({ ...found, message }, { expected }));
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

/** Stops the fake leader and isolates the node for longer than its maximum election timeout. */
export async function waitOutLeader(harness: Harness): Promise<void> {
  harness.stopLeader();
  await harness.peers.whileIsolated(() =>
    harness.time.wait(harness.settings.electionMs[1] + harness.heartbeatMs),
  );
}

/** Requests a leadership transfer, and waits until the node sends TimeoutNow to the successor. */
export async function waitForTimeoutNow(harness: Harness, successor: NodeId): Promise<void> {
  const since = harness.peers.received.length;
  void harness.client.requestTransfer(successor);
  const isTimeoutNow: CallPredicate = (call, to) => to === successor && call.type === 'TimeoutNow';
  // A leader abandons a transfer after an election timeout (thesis §3.10), so a longer wait would be wasted.
  const withinMs = transferRequestMs + harness.settings.electionMs[1];
  await harness.peers.waitForRpc(`n1 sends TimeoutNow to ${successor}`, isTimeoutNow, { since, withinMs });
}

/**
 * Asks the node to transfer leadership, and returns the TimeoutNow that it has sent to the peer `to`, if any.
 * @param successor the target that the transfer request names; `to` by default
 * @param since RPCs before this index of `peers.received` are ignored
 */
export async function tryTransfer(
  harness: Harness,
  to: NodeId,
  successor = to,
  since = harness.peers.received.length,
): Promise<Call | undefined> {
  await harness.client.requestTransfer(successor, harness.settings.electionMs[1]);
  return harness.peers.received.slice(since).find((rpc) => rpc.to === to && rpc.call.type === 'TimeoutNow')
    ?.call;
}
