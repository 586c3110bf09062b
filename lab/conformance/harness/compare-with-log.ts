/**
 * A final check for test cases in which the node may have lost a write or applied one twice. It makes the
 * node leader again, and compares the node's committed log with the register values and the acknowledged
 * writes.
 */
import { checkRetryAppliedOnce } from '../../check/invariants/rules/client-responses.ts';
import { checkCommittedEntryKept } from '../../check/invariants/rules/commits.ts';
import { checkAppliedInOrder } from '../../check/invariants/rules/state-machine.ts';
import { writeIn, type LearnedWrite } from './commands.ts';
import { allDelivered } from './delivery.ts';
import { completes, errorFor, throwIfFound } from './outcome.ts';
import { realNode } from './settings.ts';
import { valueIn } from './client.ts';
import type { Harness } from './harness.ts';
import { guaranteesOf } from '../../formats/history/guarantees.ts';

/**
 * How long to wait for the node to be elected, in multiples of the maximum election timeout. The wait is
 * short because the node often cannot win at all: the peers may have newer logs.
 */
const electionsWaited = 3;

interface LoggedWrite extends LearnedWrite {
  /** Whether the node appended the entry itself, as leader. */
  readonly isOwn: boolean;
}

/**
 * Returns whether the node's state machine is at risk of differing from the log. The risk exists if the node
 * has restored its state after a restart or from a snapshot, or if a client has retried a request.
 */
export function mayContradictLog({ judge }: Harness): boolean {
  const requests = judge.responses.toClients.flatMap(({ request }) => request ?? []);
  return judge.hasRestored || new Set(requests).size < requests.length;
}

/**
 * Throws `ViolationError` if the node's registers or acknowledged writes contradict its committed log. Does
 * nothing if the node cannot be elected, if even its leader's reads may be stale, or if the harness cannot decode the log.
 */
export async function compareWithLog(harness: Harness): Promise<void> {
  // The harness does not know how the node encodes a compare-and-set, so it cannot decode a log with one.
  if (
    harness.client.hasSwapped ||
    guaranteesOf(harness.cluster).localReads === 'all' ||
    !(await leads(harness))
  )
    return;
  const { index } = harness.peers.latestLog.last;
  const log = committedWrites(harness);
  if (log === undefined) return;
  const expected = registersAfter(withoutRetries(log));
  const withDuplicates = registersAfter(log);
  for (const key of new Set(['x', ...expected.keys()])) {
    if (harness.replayed.mayBeDropped(key)) continue;
    const outcome = await harness.client.read(key);
    const valueRead = valueIn(outcome);
    if (valueRead === undefined) return;
    // A pending client write may have been applied in the meantime.
    if (harness.peers.latestLog.last.index !== index) return;
    const read = { kind: 'read', key, value: valueRead, expectedValue: expected.get(key) ?? null } as const;
    if (valueRead === read.expectedValue) continue;
    const expectation = `${key} = ${JSON.stringify(read.expectedValue)}, according to its committed log`;
    throwIfFound(checkRetryAppliedOnce(realNode, { ...read, valueWithDuplicates: withDuplicates.get(key) }), {
      subject: outcome,
      expected: expectation,
      proves: 'retries-once',
    });
    throwIfFound(checkAppliedInOrder(realNode, read), { subject: outcome, expected: expectation });
  }
  mustHaveAcknowledged(harness, log);
}

async function leads(harness: Harness): Promise<boolean> {
  harness.peers.deliveryFilter = allDelivered;
  const limitMs = electionsWaited * harness.settings.electionMs[1];
  return (await harness.time.within(completes(harness.electNodeAndCommit('y', 'four')), limitMs)) ?? false;
}

/**
 * Returns the writes in the committed log. Returns undefined if the harness has not seen an entry, or cannot
 * tell which write an entry contains.
 */
function committedWrites({ commands, peers, judge }: Harness): readonly LoggedWrite[] | undefined {
  const entries = judge.index.entries.logUpTo(peers.latestLog.last, commands.first.length);
  if (entries === undefined) return undefined;
  const writes: LoggedWrite[] = [];
  for (const { entry, sender, isSendersOwn } of entries) {
    if (entry.configuration !== undefined || (entry.command ?? null) === null) continue;
    const write = writeIn(entry, commands);
    if (write === undefined) return undefined;
    writes.push({ ...write, isOwn: sender === realNode && isSendersOwn });
  }
  return writes;
}

/** Removes retries, since a request takes effect only once. */
function withoutRetries(log: readonly LoggedWrite[]): readonly LoggedWrite[] {
  return log.filter(
    ({ request }, at) => request === undefined || log.findIndex((write) => write.request === request) === at,
  );
}

function registersAfter(log: readonly LoggedWrite[]): ReadonlyMap<string, string> {
  return new Map(log.map(({ key, value }) => [key, value]));
}

/** Throws `ViolationError` if an acknowledged write is missing from the log. */
function mustHaveAcknowledged(harness: Harness, log: readonly LoggedWrite[]): void {
  const acknowledged = harness.judge.responses.toClients.filter(({ outcome }) => outcome === 'ok');
  for (const value of new Set(acknowledged.map((response) => response.value))) {
    const entries = log.filter((write) => write.isOwn && write.value === value);
    // Skip writes with an idempotency key. If such a write is retried, one log entry can get two
    // acknowledgements.
    if (entries.some(({ request }) => request !== undefined)) continue;
    const responses = acknowledged.filter((response) => response.value === value);
    const found = checkCommittedEntryKept(realNode, {
      kind: 'acknowledged-write',
      value: value.slice(0, 20),
      acknowledged: responses.length,
      logged: entries.length,
    });
    const last = responses.at(-1);
    if (found === undefined || last === undefined) continue;
    throw errorFor(found, {
      subject: last.witness,
      expected: 'every acknowledged write in the committed log',
    });
  }
}
