/**
 * Positive controls, which keep a node from passing by doing nothing. For example, a node that serves no
 * reads at all never serves a stale read. So a test case about stale reads finally checks that the node
 * serves a read when Raft allows it. If the node does not, the test case is skipped.
 */
import { statusSchema } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import { allDelivered } from './delivery.ts';
import { fourVoters, retryChangeMembers } from './members.ts';
import { tryTransfer } from './actions.ts';
import { noEvidence, notApplicable } from './outcome.ts';
import { describeOutcome } from './client.ts';
import type { Harness } from './harness.ts';

/** Skips the test case unless the node serves a read. The node must be leader, or able to become leader. */
export async function servesReads(harness: Harness): Promise<void> {
  const outcome = await harness.retryUntilServed(() => harness.client.read('x'));
  if (outcome.type !== 'ok')
    throw noEvidence(`n1 serves no read even when all its peers respond (${describeOutcome(outcome)})`);
}

export async function changesMembership(harness: Harness): Promise<void> {
  harness.peers.deliveryFilter = allDelivered;
  const { result: status } = await retryChangeMembers(harness, fourVoters);
  if (status !== 200)
    throw noEvidence(`n1 removes no member even when all its peers respond (${status ?? 'no response'})`);
}

export async function transfersLeadership(harness: Harness): Promise<void> {
  harness.peers.deliveryFilter = allDelivered;
  const hasTransferred = harness.peers.received.some(({ call }) => call.type === 'TimeoutNow');
  if (!hasTransferred && (await harness.time.retryUntil(() => tryTransfer(harness, 'n3'))) === undefined)
    throw noEvidence('n1 does not transfer leadership even to a voter that has the whole log');
}

/** How long to wait for a snapshot, which a node may take in the background. */
const snapshotMs = 1_000;

/**
 * Waits for the node to take a snapshot. Call it after the node has committed enough entries to compact its
 * log. If the node takes no snapshot, the test case continues but cannot pass.
 * @returns the last log index that the snapshot covers, or 0 if that index is unknown
 */
export async function takesSnapshot(harness: Harness): Promise<number> {
  const endMs = harness.time.nowMs + snapshotMs;
  let index = await snapshotIndex(harness);
  while (index === 0 && harness.time.nowMs < endMs) {
    await harness.time.wait(2 * harness.heartbeatMs);
    index = await snapshotIndex(harness);
  }
  // /status may omit `snapshotIndex`. In that case, assume that the node has compacted its log if it sent a
  // snapshot when the lab probed it before the tests.
  if (index === undefined ? harness.commands.snapshot === undefined : index === 0) {
    const remedy =
      'Compact the log after RAFT_SNAPSHOT_ENTRIES entries, and report snapshotIndex in /status.';
    harness.evidence.noteGap(notApplicable('n1 reports no snapshot of its own', remedy));
  }
  return index ?? 0;
}

async function snapshotIndex({ client }: Harness): Promise<number | undefined> {
  const { body } = await client.operate('GET', '/status');
  return statusSchema.pick({ snapshotIndex: true }).safeParse(parseJson(body)).data?.snapshotIndex;
}
