/** What a leader concludes from a response to InstallSnapshot that comes late, or has a higher term (Raft §5.1, §7). */
import type { NodeId } from '../../formats/history/history.ts';
import { clearLog } from '../harness/actions.ts';
import { allDelivered, type Delivery } from '../harness/delivery.ts';
import * as must from '../harness/must.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';
import { captureSnapshot } from './own-snapshots.ts';
import { depose, mustIgnoreOldResponses, wideTimeouts } from './reads.ts';

/**
 * Makes the node send its snapshot to the `lagging` peers, which receive nothing after its last chunk.
 * @param deliverLast decides what happens to that chunk
 * @returns the node's term
 */
async function sendOneSnapshot(
  harness: Harness,
  lagging: readonly NodeId[],
  deliverLast: () => Delivery,
): Promise<number> {
  const served = new Set<NodeId>();
  harness.peers.deliveryFilter = (to, call) => {
    if (served.has(to)) return 'lost';
    if (!lagging.includes(to) || call.type !== 'InstallSnapshot' || !call.done) return 'delivered';
    served.add(to);
    return deliverLast();
  };
  const { call } = await captureSnapshot(harness, { lagging });
  await harness.time.until('n1 sends its whole snapshot', () => served.size === lagging.length);
  return call.term;
}

/** Makes n5 reject the last chunk, because it has voted for n4 in a higher term. */
function rejectSnapshot(harness: Harness, delivery: Delivery): Promise<number> {
  return sendOneSnapshot(harness, ['n5'], () => {
    harness.peers.follower('n5').enter(harness.peers.newTerm(), 'n4');
    return delivery;
  });
}

/** A leader that overestimates the log of n5 takes its rejections for outdated, and never repairs it. */
async function mustRepairAfterResponse(harness: Harness, response: string): Promise<void> {
  harness.peers.release();
  await harness.time.wait(harness.heartbeatMs);
  harness.peers.deliveryFilter = allDelivered;
  await must.bringUpToDate(harness, 'n5', harness.peers.latestLog.last.index, (end) => [
    `a snapshot for n5, or the entries from ${end + 1} on`,
    `n1 sent neither after it had received ${response}`,
  ]);
}

export const snapshotResponses: CaseDefinitions = requiringFeatures(['snapshot'], {
  'response-covers-its-snapshot': {
    part: 'snapshots',
    rule: 'snapshot-sent',
    says: 'A response to InstallSnapshot acknowledges the snapshot of that request, not one that the leader has taken since.',
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      await sendOneSnapshot(harness, ['n5'], () => 'held');
      for (const value of ['two', 'three']) await harness.commit('x', value);
      await harness.client.operate('POST', '/snapshot');
      await harness.time.wait(2 * harness.heartbeatMs);
      await mustRepairAfterResponse(harness, 'the response to an older snapshot');
    },
  },
  'old-snapshot-response-ignored': {
    part: 'snapshots',
    rule: 'snapshot-sent',
    source: 'Raft §5.1, §7',
    says: 'A re-elected leader ignores the response to an InstallSnapshot that it sent in an earlier term.',
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      const term = await rejectSnapshot(harness, 'held');
      await harness.lead('n4', harness.peers.latestLog).write('x', 'two').replicate();
      clearLog(harness, 'n5');
      await harness.electNodeAndCommit();
      await mustRepairAfterResponse(harness, `the rejection of its snapshot of term ${term}`);
    },
  },
  'snapshot-response-tells-the-term': {
    part: 'snapshots',
    rule: 'steps-down',
    source: 'Raft §5.1, figure 13',
    says: 'A leader steps down when the response to InstallSnapshot contains a higher term.',
    // The next heartbeat would tell it too.
    isAdvice: true,
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      const term = await rejectSnapshot(harness, 'delivered');
      await must.notLead(harness, term, 'because n5 responded to its snapshot with a higher term', {
        proves: 'steps-down',
      });
    },
  },
  'old-snapshot-responses-confirm-nothing': {
    part: 'snapshots',
    rule: 'reads-need-round',
    says: 'Responses to snapshots that were sent before a read arrived do not confirm leadership for that read.',
    cluster: { ...wideTimeouts, snapshotEntries: 8 },
    async run(harness) {
      await sendOneSnapshot(harness, ['n4', 'n5'], () => 'held');
      await harness.commit('x', 'one');
      await depose(harness);
      await mustIgnoreOldResponses(harness, 'snapshot');
    },
  },
});
