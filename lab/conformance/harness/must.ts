/**
 * Assertions that several test cases share. Import them as a namespace: `must.readValue(…)`. Each throws
 * `ViolationError` if the node does not behave as the function's name says. The parameter `why` is a clause
 * that is added to the failure message.
 */
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import type { NodeId, Status } from '../../formats/history/history.ts';
import { hasSameVoters, type VoterConfig } from '../../check/invariants/quorums.ts';
import type { ClientOutcome } from '../../run/client/outcome.ts';
import { lateRepair } from '../../check/rules/impacts.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { isUpToDate, type Position } from '../../check/invariants/term-log.ts';
import { carriesEntries, isAppend, isCampaign } from './calls.ts';
import { valueShown } from './commands.ts';
import { FakeLog } from './fake-log.ts';
import { probeLogEnd, probeLogEndBriefly, requireEntry } from './log-end.ts';
import { allDelivered, onlyAppendsTo } from './delivery.ts';
import { pollConfiguration, retryChangeMembers } from './members.ts';
import { getVote, urgentVoteRequest, tryTransfer, prematureResponse, waitForHeartbeats } from './actions.ts';
import {
  CaseViolation,
  completes,
  ignoreTestEnd,
  advice,
  violation,
  violationWith,
  isNoResponse,
  notApplicable,
  noEvidence,
  Inconclusive,
} from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { describeOutcome, isServed, valueIn } from './client.ts';
import type { CallPredicate } from './peers.ts';
import { heartbeatMs } from './settings.ts';
import type { Harness } from './harness.ts';
import { isDefinite, isGrant } from './witness.ts';
import { proving } from './proven-rule.ts';

/** Asserts that the vote was not granted. */
export function notVote(response: RpcResponse | undefined, why: string): void {
  if (isGrant(response)) throw violation({ granted: response }, 'no vote', `n1 voted for a candidate ${why}`);
}

/** Asserts that a vote request reports `last` as the end of the node's log. */
export function reportLogEnd(call: Call, last: Position, why: string): void {
  if (call.type !== 'RequestVote') return;
  const { lastLogIndex, lastLogTerm } = call;
  if (lastLogIndex !== last.index || lastLogTerm !== last.term)
    throw violation(
      { sent: call },
      `a log that ends at ${last.index} (term ${last.term}), ${why}`,
      `n1 reported that its log ends at ${lastLogIndex} (term ${lastLogTerm})`,
    );
}

/** Stops the fake leader, and asserts that the node's next election reports the end of that leader's log. */
export async function reportLogOf(harness: Harness, leader: FakeLeader, why: string): Promise<void> {
  harness.stopLeader();
  reportLogEnd(await probeLogEnd(harness, undefined, leader.term), leader.log.last, why);
}

/**
 * Asserts that a response to AppendEntries does not acknowledge the entry at `index`. A node may also report
 * success with a lower `matchIndex`.
 */
export function notAccept(response: RpcResponse | undefined, index: number, why: string): void {
  if (isGrant(response) && (response.matchIndex ?? index) >= index)
    throw violation({ granted: response }, 'a rejection', `n1 accepted ${why}`);
}

/** Asserts that a client write was not acknowledged. The response does not show whether the node committed it. */
export function notAcknowledge(outcome: ClientOutcome | undefined, why: string, rule?: RaftRuleName): void {
  if (outcome?.type === 'ok')
    throw proving(
      'answered-when-committed',
      violation({ outcome }, 'no acknowledgement yet', `the write was acknowledged ${why}`, rule),
    );
}

/**
 * Asserts that a client write was not acknowledged. Skips the test case if the node rejected the write
 * outright, because the test case needs a pending write.
 */
export function leavePending(outcome: ClientOutcome | undefined, why: string): void {
  notAcknowledge(outcome, why);
  if (outcome?.type === 'fail') throw noEvidence(`n1 rejected the write (${outcome.error})`);
}

/**
 * Sends a write to the node, which must be leader, and asserts that the write is not acknowledged. Watches
 * for an acknowledgement until the node has sent the entry and several heartbeats after it.
 */
export async function notAcknowledgeYet(
  harness: Harness,
  key: string,
  value: string,
  why: string,
): Promise<void> {
  const since = harness.peers.received.length;
  const write = harness.client.write(key, value);
  const sent = harness.peers.waitForRpc('n1 sends the write to its followers', carriesEntries, { since });
  const waiting = sent
    .then(({ term }) => waitForHeartbeats(harness, term))
    .then(() => prematureResponse(harness, write, 0));
  // If the write completes first, nothing awaits `waiting`. So prevent an unhandled rejection.
  waiting.catch(() => undefined);
  const outcome = await Promise.race([write, waiting]);
  notAcknowledge(outcome, why);
  if (outcome?.type === 'fail')
    throw new Inconclusive('n1 accepts a write as leader', `it responded ${describeOutcome(outcome)}`);
  // Make sure that the node did send the entry. Otherwise the missing acknowledgement would prove nothing.
  await sent;
}

/**
 * Makes the node leader, and lets its next entry reach only the peers in `holders`. Asserts that the node
 * does not acknowledge that write.
 */
export async function waitForMajority(
  harness: Harness,
  holders: readonly NodeId[],
  why: string,
): Promise<void> {
  await harness.electNodeAndCommit();
  harness.peers.deliveryFilter = onlyAppendsTo(...holders);
  await notAcknowledgeYet(harness, 'x', 'one', why);
}

/**
 * Asserts that a read of `key` returns `value`.
 * @param why for example "because entry 3 was replaced"
 */
export async function readValue(
  harness: Harness,
  key: string,
  value: string | null,
  why: string,
): Promise<void> {
  harness.peers.deliveryFilter = allDelivered;
  const { result, timeout } = await harness.time.retry(() => harness.client.read(key), isServed);
  const valueRead = valueIn(result);
  if (valueRead === undefined || !isDefinite(result)) {
    const seen = `it responded ${describeOutcome(result)}`;
    throw new Inconclusive('n1 serves a read', seen, timeout, 'leader-serves');
  }
  if (valueRead === value) return;
  if (harness.replayed.mayBeDropped(key))
    throw notApplicable(`n1 may have dropped a replayed write to ${key} as a duplicate`);
  const show = (text: string | null): string => JSON.stringify(text?.slice(0, valueShown) ?? null);
  throw violation({ outcome: result }, `${key} = ${show(value)}, ${why}`, `n1 returned ${show(valueRead)}`);
}

/**
 * Stops the fake leader, and asserts that the node's next vote request shows a log that contains `entry`. A node
 * that has lost its configuration along with its log starts no election. It is caught when it votes for a
 * candidate that does not have the entry.
 */
export async function retainEntry(harness: Harness, entry: Position, when: string): Promise<void> {
  harness.stopLeader();
  const request = await probeLogEndBriefly(harness);
  if (request === undefined) await notVoteWithout(harness, entry, when);
  requireEntry(request ?? (await probeLogEnd(harness)), entry, when);
}

async function notVoteWithout(harness: Harness, entry: Position, when: string): Promise<void> {
  const { judge, peers } = harness;
  const initial = new FakeLog(harness.commands.first).last;
  if (isUpToDate(initial, entry)) return;
  judge.throwIfViolated();
  const call = urgentVoteRequest(harness, peers.newTerm(), initial);
  const response = await peers.whileIsolated(() => peers.call('n5', call));
  // This replaces the judge's own violation, which would blame the rule for votes instead of the lost entry.
  if (isGrant(response))
    judge.violation = violation(
      { granted: response },
      `a log that contains entry ${entry.index} (term ${entry.term}), which it has acknowledged`,
      `n1 started no election ${when}, and voted for a candidate whose log ends at ${initial.index} (term ${initial.term})`,
    );
  judge.throwIfViolated();
}

/** Asserts that the node accepts the whole log of its leader, in one of the ways that Raft allows. */
export async function acceptEntries(leader: FakeLeader, when: string): Promise<void> {
  const { term, lastIndex } = leader;
  const timedOut = await leader.tryToReplicate();
  const expected = `n1 to accept the entries of ${leader.name} up to index ${lastIndex}`;
  if (timedOut !== undefined)
    throw proving(
      'takes-entries',
      violation({ timedOut }, expected, `n1 did not accept them in any form for ${timedOut.ms} ms ${when}`),
    );
  if (leader.term !== term)
    throw proving(null, advice(expected, `n1 accepted them only in a new term ${when}`));
}

/**
 * Asserts that the promise `wait` does not run into the liveness timeout. Use this only for liveness rules,
 * because a node that does nothing violates no safety rule.
 */
export async function eventually(wait: Promise<unknown>, expected: string, seen: string): Promise<void> {
  try {
    await wait;
  } catch (error) {
    if (!(error instanceof Inconclusive) || error.timeout === undefined) throw error;
    throw violation({ timedOut: error.timeout }, expected, seen);
  }
}

/** Repeats `attempt`, and asserts that it returns true within the liveness timeout. */
export async function succeed(
  harness: Harness,
  attempt: () => Promise<boolean>,
  expected: string,
  seen: string,
): Promise<void> {
  const { timeout } = await harness.time.retry(attempt, (isDone) => isDone);
  if (timeout !== undefined) throw violation({ timedOut: timeout }, expected, seen);
}

/**
 * Asserts that the node sends a matching RPC within the liveness timeout.
 * @param since RPCs before this index of `peers.received` are ignored
 */
export function sendRpc(
  harness: Harness,
  expected: string,
  matches: CallPredicate,
  since = harness.peers.received.length,
): Promise<void> {
  const seen = `n1 sent none for ${harness.time.livenessTimeoutMs} ms`;
  return eventually(harness.peers.waitForRpc(expected, matches, { since }), expected, seen);
}

/**
 * Stops the fake leader, then calls `interfere` repeatedly, and asserts that the node still starts an
 * election.
 */
export async function campaignDespite(
  harness: Harness,
  expected: string,
  seen: string,
  interfere: () => unknown,
): Promise<void> {
  harness.stopLeader();
  const since = harness.peers.received.length;
  const hasCampaigned = async (): Promise<boolean> => {
    await interfere();
    return harness.peers.rpcsSince(since).some(isCampaign);
  };
  await succeed(harness, hasCampaigned, expected, seen);
}

/** How long a leader gets to repair a log after a write. */
const repairMs = 3_000;

/**
 * Asserts that the node replicates its log to `peer` up to `index` within the liveness timeout.
 * @param describe returns the texts for the failure report, given the last index that the peer has received
 */
export async function bringUpToDate(
  harness: Harness,
  peer: NodeId,
  index: number,
  describe: (end: number) => readonly [expected: string, seen: string],
): Promise<void> {
  const { log } = harness.peers.follower(peer);
  const lastIndex = (): Promise<number> => Promise.resolve(log.last.index);
  const { result, timeout } = await harness.time.retry(lastIndex, (last) => last >= index);
  if (timeout === undefined) return;
  const [expected, seen] = describe(result);
  // Some leaders repair a log only when they have a new entry. No write waits for that follower then.
  void harness.client.write('z', 'one').catch(ignoreTestEnd);
  const repair = harness.time.until(`${peer} catches up`, () => log.last.index >= index, {
    withinMs: repairMs,
  });
  if (!(await completes(repair)))
    throw proving('followers-catch-up', violation({ timedOut: timeout }, expected, seen));
  const message = `${seen}, and caught up only after the next write`;
  throw proving('followers-catch-up', violationWith(lateRepair, { timedOut: timeout }, expected, message));
}

/**
 * Retries a write, and asserts that the node acknowledges it within the liveness timeout.
 * @param request the `Idempotency-Key` to send with every attempt, so that the node treats all attempts as
 * one write
 */
export async function acknowledgeWrite(harness: Harness, why: string, request?: string): Promise<void> {
  const { result, timeout } = await harness.time.retry(
    () => harness.client.write('x', request === undefined ? 'one' : 'once', request),
    isServed,
  );
  if (timeout === undefined) return;
  throw violation(
    { timedOut: timeout },
    `an acknowledged write, ${why}`,
    `n1 responded ${describeOutcome(result)} for ${timeout.ms} ms`,
  );
}

/** Asserts that the node stops sending heartbeats in `term`. */
export async function notLead(
  harness: Harness,
  term: number,
  why: string,
  rule?: RaftRuleName,
): Promise<void> {
  const endMs = harness.time.nowMs + lateDeliveryMs;
  for (;;) {
    const since = harness.peers.received.length;
    await harness.time.wait(missedHeartbeats * heartbeatMs);
    const sent = harness.peers.rpcsSince(since).find((call) => isAppend(call) && call.term === term);
    if (sent === undefined) return;
    if (harness.time.nowMs >= endMs)
      throw violation({ sent }, `no heartbeat of term ${term}, ${why}`, 'n1 kept sending them', rule);
  }
}

/** The node counts as having stepped down once it misses this many heartbeats in a row. */
const missedHeartbeats = 4;
/** On an overloaded machine, heartbeats that the node sent before it stepped down can arrive this late. */
const lateDeliveryMs = 2_000;

/**
 * Polls GET /status, and gives advice unless it comes to have the fields that `expectedFor` returns. Fields that the
 * node omits are not compared.
 */
export async function reportStatus(
  { client, time }: Harness,
  why: string,
  expectedFor: (status: Status) => Partial<Status>,
  withinMs = 1_000,
): Promise<void> {
  const endMs = time.nowMs + withinMs;
  for (;;) {
    const status = await client.status();
    if (status === undefined)
      throw notApplicable('n1 does not report a status as in docs/reference/contract.md');
    const expected = expectedFor(status);
    const fields = Object.keys(expected) as (keyof Status)[];
    const reported = fields.filter((field) => status[field] !== undefined);
    if (reported.length === 0 && fields.length > 0) throw notApplicable(`n1 omits ${fields.join(', ')}`);
    const wrong = reported.find((field) => status[field] !== expected[field]);
    if (wrong === undefined) return;
    if (time.nowMs >= endMs) {
      const unmet = advice(
        `the status ${wrong} ${JSON.stringify(expected[wrong])} ${why}`,
        `n1 reported ${JSON.stringify(status[wrong])}`,
      );
      // No rule is about the other fields.
      throw ['role', 'term', 'commitIndex'].includes(wrong) ? unmet : proving(null, unmet);
    }
    await time.wait(2 * heartbeatMs);
  }
}

/** Asserts that GET /membership reports these voters. */
export async function reportVoters(
  harness: Harness,
  voters: readonly NodeId[],
  why: string,
  outgoing: readonly NodeId[] = [],
): Promise<void> {
  const expected = { voters, outgoing };
  const reported = await pollConfiguration(harness, expected).catch((error: unknown) => {
    if (!isNoResponse(error) || !harness.commands.hasOwnEntries) throw error;
    throw notApplicable('n1 lists its members only when a leader has committed its own entries');
  });
  if (reported === undefined) throw new Inconclusive('n1 reports its configuration', 'it reported none');
  if (hasSameVoters(reported, expected)) return;
  const describe = (config: VoterConfig): string =>
    [config.voters, ...(config.outgoing.length > 0 ? [config.outgoing] : [])]
      .map((names) => names.toSorted().join(', '))
      .join(', jointly with the old voters ');
  throw violation(
    { reported },
    `the voters ${describe(expected)}, ${why}`,
    `n1 reported the voters ${describe(reported)}`,
  );
}

/**
 * Asserts that an earlier fault did no lasting damage. The node must win an election, commit a write, remove
 * and add a voter, transfer leadership, and vote for its successor. Operations that the node does not support
 * are left out.
 */
export async function remainOperational(harness: Harness, after: string): Promise<void> {
  const { features, voters, time, peers } = harness;
  peers.deliveryFilter = allDelivered;
  await eventually(
    harness.electNode(),
    `an election, ${after}`,
    `n1 did not become leader for ${time.livenessTimeoutMs} ms`,
  );
  await acknowledgeWrite(harness, after);
  if (features.includes('membership')) {
    await change(harness, voters.slice(0, -1), after);
    await change(harness, voters, after);
  }
  if (!features.includes('transfer')) return;
  const since = peers.received.length;
  // A node may reject a transfer while another operation is in progress, so the request is repeated.
  const hasTransferred = async (): Promise<boolean> =>
    (await tryTransfer(harness, 'n3', 'n3', since)) !== undefined;
  try {
    await succeed(
      harness,
      hasTransferred,
      `a TimeoutNow to the transfer target n3, ${after}`,
      'n1 sent none',
    );
    await eventually(getVote(harness, 'n3'), 'a vote for the transfer target n3', 'n1 granted none');
  } catch (error) {
    throw error instanceof CaseViolation ? proving(null, error) : error;
  }
}

async function change(harness: Harness, voters: readonly NodeId[], after: string): Promise<void> {
  const { result: status, timeout } = await retryChangeMembers(harness, voters);
  if (timeout !== undefined)
    throw proving(
      null,
      violation(
        { timedOut: timeout },
        `a successful change to the voters ${voters.join(', ')}, ${after}`,
        status === undefined ? 'n1 did not respond' : `n1 responded with status ${status}`,
      ),
    );
}
