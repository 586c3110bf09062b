/**
 * Assertions that several test cases share. Import them as a namespace: `must.readValue(…)`. Each throws
 * `ViolationError` if the node does not behave as the function's name says. The parameter `why` is a clause
 * that is added to the failure message.
 */
import type { RpcResponse, Call } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { membershipIn } from '../../run/client/cluster-client.ts';
import type { Outcome } from '../../run/client/outcome.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { Position } from '../../check/invariants/term-log.ts';
import { carriesEntries, isAppend, isCampaign } from './calls.ts';
import { describeResponse } from './transcript.ts';
import { allDelivered, onlyAppendsTo } from './delivery.ts';
import { retryChangeMembers } from './members.ts';
import { getVote, tryTransfer, prematureResponse, waitForHeartbeats } from './actions.ts';
import { violation, completes, isNoResponse, notApplicable, noEvidence, Inconclusive } from './outcome.ts';
import type { FakeLeader } from './fake-leader.ts';
import { describeOutcome, valueIn } from './client.ts';
import type { CallMatcher } from './peers.ts';
import { heartbeatMs } from './settings.ts';
import type { Harness } from './harness.ts';

/** Asserts that the vote was not granted. */
export function notVote(response: RpcResponse | undefined, why: string): void {
  if (response?.voteGranted === true) throw violation('no vote', `n1 voted for a candidate ${why}`);
}

/** Asserts that a vote request reports `last` as the end of the node's log. */
export function reportLogEnd(call: Call, last: Position, why: string): void {
  if (call.type !== 'RequestVote') return;
  const { lastLogIndex, lastLogTerm } = call;
  if (lastLogIndex !== last.index || lastLogTerm !== last.term)
    throw violation(
      `a log that ends at ${last.index} (term ${last.term}), ${why}`,
      `n1 reported that its log ends at ${lastLogIndex} (term ${lastLogTerm})`,
    );
}

/** Asserts that an AppendEntries was not accepted. */
export function refuse(response: RpcResponse | undefined, why: string): void {
  if (response?.success === true) throw violation('a rejection', `n1 accepted ${why}`);
}

/** Asserts that a client write was not acknowledged. */
export function notAcknowledge(outcome: Outcome | undefined, why: string, rule?: RaftRuleName): void {
  if (outcome?.type === 'ok')
    throw violation('no acknowledgement yet', `the write was acknowledged ${why}`, rule);
}

/**
 * Asserts that a client write was not acknowledged. Skips the test case if the node rejected the write
 * outright, because the test case needs a pending write.
 */
export function leavePending(outcome: Outcome | undefined, why: string): void {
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
  const outcome = await harness.retryUntilServed(() => harness.client.read(key));
  const valueRead = valueIn(outcome);
  if (valueRead === undefined)
    throw new Inconclusive('n1 serves a read', `it responded ${describeOutcome(outcome)}`, 'leader-serves');
  if (valueRead === value) return;
  throw violation(`${key} = ${JSON.stringify(value)}, ${why}`, `n1 returned ${JSON.stringify(valueRead)}`);
}

/**
 * Asserts that the node still has the entry at `index`: it must accept an empty AppendEntries whose
 * `prevLogIndex` is `index`.
 */
export async function retainEntry(leader: FakeLeader, when: string, index = leader.lastIndex): Promise<void> {
  const response = await leader.sendUntilResponse(index, index);
  if (response.success !== true)
    throw violation(
      `all ${index} entries that it has acknowledged`,
      `n1 was missing entry ${index} ${when} (${describeResponse(response)})`,
    );
}

/**
 * Asserts that the promise `wait` does not time out. Use this only for liveness rules, because a node that
 * does nothing violates no safety rule.
 */
export async function eventually(wait: Promise<unknown>, expected: string, seen: string): Promise<void> {
  if (!(await completes(wait))) throw violation(expected, seen);
}

/**
 * Asserts that the node sends a matching RPC within the liveness timeout.
 * @param since RPCs before this index of `peers.received` are ignored
 */
export function sendRpc(
  harness: Harness,
  expected: string,
  matches: CallMatcher,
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
  if (!(await harness.time.succeeds(hasCampaigned))) throw violation(expected, seen);
}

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
  const waiting = harness.time.until(`${peer} has the log`, () => log.last.index >= index);
  if (!(await completes(waiting))) throw violation(...describe(log.last.index));
}

/**
 * Retries a write, and asserts that the node acknowledges it within the liveness timeout.
 * @param request the `Idempotency-Key` to send with every attempt, so that the node treats all attempts as
 * one write
 */
export async function acknowledgeWrite(harness: Harness, why: string, request?: string): Promise<void> {
  const outcome = await harness.time.retryUntil(
    () => harness.client.write('x', request === undefined ? 'one' : 'once', request),
    ({ type }) => type === 'ok',
  );
  if (outcome.type === 'ok') return;
  throw violation(
    `an acknowledged write, ${why}`,
    `n1 responded ${describeOutcome(outcome)} for ${harness.time.livenessTimeoutMs} ms`,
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
  while (harness.time.nowMs < endMs) {
    const since = harness.peers.received.length;
    await harness.time.wait(missedHeartbeats * heartbeatMs);
    if (!harness.peers.rpcsSince(since).some((call) => isAppend(call) && call.term === term)) return;
  }
  throw violation(`no heartbeat of term ${term}, ${why}`, 'n1 kept sending them', rule);
}

/** The node counts as having stepped down once it misses this many heartbeats in a row. */
const missedHeartbeats = 4;
/** On an overloaded machine, heartbeats that the node sent before it stepped down can arrive this late. */
const lateDeliveryMs = 2_000;

/** Asserts that GET /membership reports these voters. */
export async function reportVoters(
  harness: Harness,
  voters: readonly NodeId[],
  why: string,
  outgoing: readonly NodeId[] = [],
): Promise<void> {
  const response = await harness.client.operate('GET', '/membership').catch((error: unknown) => {
    if (!isNoResponse(error) || !harness.commands.hasOwnEntries) throw error;
    throw notApplicable('n1 lists its members only when a leader has committed its own entries');
  });
  const membership = membershipIn(response);
  if (membership === undefined)
    throw new Inconclusive(
      'n1 reports its configuration',
      `it responded ${response.status} ${response.body}`,
    );
  const describeVoters = (next: readonly NodeId[], old: readonly NodeId[]): string =>
    [next, ...(old.length > 0 ? [old] : [])]
      .map((names) => names.toSorted().join(', '))
      .join(', jointly with the old voters ');
  const expected = describeVoters(voters, outgoing);
  const found = describeVoters(membership.voters, membership.joint?.outgoing ?? []);
  if (expected !== found)
    throw violation(`the voters ${expected}, ${why}`, `n1 reported the voters ${found}`);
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
  if (!(await time.succeeds(() => tryTransfer(harness, 'n3', 'n3', since))))
    throw violation(`a TimeoutNow to the transfer target n3, ${after}`, 'n1 sent none');
  await eventually(getVote(harness, 'n3'), 'a vote for the transfer target n3', 'n1 granted none');
}

async function change(harness: Harness, voters: readonly NodeId[], after: string): Promise<void> {
  const status = await retryChangeMembers(harness, voters);
  if (status !== 200)
    throw violation(
      `a successful change to the voters ${voters.join(', ')}, ${after}`,
      status === undefined ? 'n1 did not respond' : `n1 responded with status ${status}`,
    );
}
