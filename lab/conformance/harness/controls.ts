/**
 * Positive controls. A test case that forbids an action would pass a node that never takes it, so it ends by showing
 * that the node does take it when it may. Each control skips the test case otherwise.
 */
import { statusSchema } from '../../formats/history/history.ts';
import { parseJson } from '../../support/parse-json.ts';
import { allAnswered } from './delivery.ts';
import { four, insistOnMembers } from './members.ts';
import { handsOver } from './moves.ts';
import { noEvidence, notApplicable } from './outcome.ts';
import { outcomeInWords } from './client.ts';
import type { Scene } from './harness.ts';

/** For a node that leads, or can be elected. */
export async function servesReads(scene: Scene): Promise<void> {
  const outcome = await scene.served(() => scene.client.read('x'));
  if (outcome.type !== 'ok')
    throw noEvidence(`n1 serves no read even when all its peers respond (${outcomeInWords(outcome)})`);
}

export async function changesMembership(scene: Scene): Promise<void> {
  scene.peers.fate = allAnswered;
  const status = await insistOnMembers(scene, four);
  if (status !== 200)
    throw noEvidence(`n1 removes no member even when all its peers respond (${status ?? 'no response'})`);
}

export async function transfersLeadership(scene: Scene): Promise<void> {
  scene.peers.fate = allAnswered;
  const hasTransferred = scene.peers.heard.some(({ call }) => call.type === 'TimeoutNow');
  if (!hasTransferred && !(await scene.time.succeeds(() => handsOver(scene, 'n3'))))
    throw noEvidence('n1 transfers its leadership not even to a voter that has the whole log');
}

/** A node may take its snapshot in the background. */
const snapshotMs = 1_000;

/**
 * For a node that has committed enough entries to compact its log. Without a snapshot the test case goes on, and
 * cannot pass.
 * @returns the last index of the snapshot; 0 if it is not known
 */
export async function takesSnapshot(scene: Scene): Promise<number> {
  const endMs = scene.time.nowMs + snapshotMs;
  let index = await snapshotIndex(scene);
  while (index === 0 && scene.time.nowMs < endMs) {
    await scene.time.wait(2 * scene.heartbeatMs);
    index = await snapshotIndex(scene);
  }
  // A node that reports no index has shown by an InstallSnapshot that it compacts a log of this length.
  if (index === undefined ? scene.commands.snapshot === undefined : index === 0) {
    const remedy =
      'Compact the log after RAFT_SNAPSHOT_ENTRIES entries, and report snapshotIndex in /status.';
    scene.evidence.noteGap(notApplicable('n1 reports no snapshot of its own', remedy));
  }
  return index ?? 0;
}

async function snapshotIndex({ client }: Scene): Promise<number | undefined> {
  const { body } = await client.operate('GET', '/status');
  return statusSchema.pick({ snapshotIndex: true }).safeParse(parseJson(body)).data?.snapshotIndex;
}
