/** Assertions about the node's responses to reads and writes. */
import { guaranteesOf } from '../../../formats/history/guarantees.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { ClientOutcome } from '../../../run/client/outcome.ts';
import type { RaftRuleName } from '../../../check/rules/rules.ts';
import { carriesEntries } from '../calls.ts';
import { valueShown } from '../commands.ts';
import { allDelivered, onlyAppendsTo } from '../delivery.ts';
import { prematureResponse, waitForHeartbeats } from '../actions.ts';
import { advice, CaseViolation, violation, notApplicable, noEvidence, Inconclusive } from '../outcome.ts';
import { describeOutcome, isServed, valueIn } from '../client.ts';
import type { Harness } from '../harness.ts';
import { isDefinite } from '../witness.ts';

/** Asserts that a client write was not acknowledged. The response does not show whether the node committed it. */
export function notAcknowledge(
  outcome: ClientOutcome | undefined,
  why: string,
  filedUnder?: RaftRuleName,
): void {
  if (outcome?.type === 'ok')
    throw violation({ outcome }, 'no acknowledgement yet', `the write was acknowledged ${why}`, {
      proves: 'answered-when-committed',
      filedUnder,
    });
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
 * Runs `check`, in which the node must not acknowledge a write that exactly half of the voters have. A store may have
 * flexible quorums, so it only gets advice for that.
 * @param withoutLearners the voters among the peers that `check` reaches, if it also reaches a learner. A store fails
 * if it acknowledges no write that only these have, because it has then counted the learner.
 */
export async function notCommitOnHalf(
  harness: Harness,
  check: () => Promise<void>,
  withoutLearners?: readonly NodeId[],
): Promise<void> {
  try {
    await check();
  } catch (error) {
    if (guaranteesOf(harness.cluster).commitsOnMajority || !isAcknowledgement(error)) throw error;
    if (withoutLearners !== undefined) {
      harness.peers.deliveryFilter = onlyAppendsTo(...withoutLearners);
      const { time, client, paceMs, settings } = harness;
      const outcome = await time.within(client.write('y', 'two'), paceMs + settings.electionMs[1]);
      if (outcome === undefined) throw error;
      if (outcome.type !== 'ok')
        throw new Inconclusive('n1 accepts a write as leader', `it responded ${describeOutcome(outcome)}`);
    }
    throw advice(
      error.proof.subject,
      'a commit on a majority, unless the store has flexible quorums',
      'n1 acknowledged a write that exactly half of the voters had',
    );
  }
}

function isAcknowledgement(error: unknown): error is CaseViolation {
  const witness = error instanceof CaseViolation ? error.witness : undefined;
  return witness !== undefined && 'outcome' in witness && witness.outcome.type === 'ok';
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

/**
 * Asserts that a read of `key` returns `value`.
 * @param why for example "because entry 3 was replaced"
 * @param retried the value of a write that the client has retried, and that `value` had replaced by then
 */
export async function readValue(
  harness: Harness,
  key: string,
  value: string | null,
  why: string,
  { retried }: { readonly retried?: string } = {},
): Promise<void> {
  harness.peers.deliveryFilter = allDelivered;
  // A local read may be behind for a while.
  const isFinal = (outcome: ClientOutcome): boolean =>
    guaranteesOf(harness.cluster).localReads === 'none' ? isServed(outcome) : valueIn(outcome) === value;
  const { result, timeout } = await harness.time.retry(() => harness.client.read(key), isFinal);
  const valueRead = valueIn(result);
  if (valueRead === undefined || !isDefinite(result)) {
    const seen = `it responded ${describeOutcome(result)}`;
    throw new Inconclusive('n1 serves a read', seen, timeout, 'leader-serves');
  }
  if (valueRead === value) return;
  if (harness.replayed.mayBeDropped(key))
    throw notApplicable(`n1 may have dropped a replayed write to ${key} as a duplicate`);
  const show = (text: string | null): string => JSON.stringify(text?.slice(0, valueShown) ?? null);
  throw violation({ outcome: result }, `${key} = ${show(value)}, ${why}`, `n1 returned ${show(valueRead)}`, {
    proves: valueRead === retried ? 'retries-once' : undefined,
  });
}
