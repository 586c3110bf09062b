/**
 * Positive controls. A test case that forbids an action would pass a node that never takes it, so it ends by showing
 * that the node does take it when it may. Each control skips the test case otherwise.
 */
import { statusSchema } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import { allDelivered } from './delivery.ts';
import { four, insistOnMembers } from './members.ts';
import { handsOver } from './moves.ts';
import { noEvidence, notApplicable } from './outcome.ts';
import { describeOutcome } from './client.ts';
import type { Harness } from './harness.ts';

/** For a node that leads, or can be elected. */
export async function servesReads(harness: Harness): Promise<void> {
  const outcome = await harness.served(() => harness.client.read('x'));
  if (outcome.type !== 'ok')
    throw noEvidence(`n1 serves no read even when all its peers respond (${describeOutcome(outcome)})`);
}

export async function changesMembership(harness: Harness): Promise<void> {
  harness.peers.fate = allDelivered;
  const status = await insistOnMembers(harness, four);
  if (status !== 200)
    throw noEvidence(`n1 removes no member even when all its peers respond (${status ?? 'no response'})`);
}

export async function transfersLeadership(harness: Harness): Promise<void> {
  harness.peers.fate = allDelivered;
  const hasTransferred = harness.peers.heard.some(({ call }) => call.type === 'TimeoutNow');
  if (!hasTransferred && !(await harness.time.succeeds(() => handsOver(harness, 'n3'))))
    throw noEvidence('n1 transfers its leadership not even to a voter that has the whole log');
}

/** A node may take its snapshot in the background. */
const snapshotMs = 1_000;

/**
 * For a node that has committed enough entries to compact its log. Without a snapshot the test case goes on, and
 * cannot pass.
 * @returns the last index of the snapshot; 0 if it is not known
 */
export async function takesSnapshot(harness: Harness): Promise<number> {
  const endMs = harness.time.nowMs + snapshotMs;
  let index = await snapshotIndex(harness);
  while (index === 0 && harness.time.nowMs < endMs) {
    await harness.time.wait(2 * harness.heartbeatMs);
    index = await snapshotIndex(harness);
  }
  // A node that reports no index has shown by an InstallSnapshot that it compacts a log of this length.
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
