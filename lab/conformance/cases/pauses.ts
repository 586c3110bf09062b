/** What a node does with the inputs that have piled up during a pause. They may reach it in any order. */
import { pauseNode, resumeNode, waitForElection } from '../harness/actions.ts';
import { carriesEntries, isAppend, isVoteRequest } from '../harness/calls.ts';
import { servesReads } from '../harness/controls.ts';
import { allLost } from '../harness/delivery.ts';
import * as must from '../harness/must.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { depose, mustNotReadStale, wideTimeouts } from './reads.ts';

export const pauses: CaseDefinitions = {
  'resumed-candidate-counts-current-votes': {
    part: 'election',
    rule: 'elected-by-quorum',
    says: 'Votes that arrive while a candidate is paused count only for the term in which they were granted.',
    withoutWrites: true,
    races: ['tick', 'response'],
    async run(harness) {
      const { peers, time, settings, heartbeatMs } = harness;
      peers.deliveryFilter = (_, call) => (isVoteRequest(call) ? 'held' : 'delivered');
      await waitForElection(harness);
      await pauseNode(harness);
      await time.wait(settings.electionMs[1]);
      peers.deliveryFilter = allLost;
      peers.release();
      await resumeNode(harness);
      // The monitor checks the votes behind any heartbeat.
      await time.wait(2 * heartbeatMs);
    },
  },
  'resumed-leader-acknowledges-no-replaced-write': {
    part: 'replication',
    rule: 'answered-when-committed',
    says: 'A leader does not acknowledge a write whose entry was replaced while it was paused.',
    races: ['tick', 'request', 'response'],
    async run(harness) {
      const { peers, time, heartbeatMs } = harness;
      await harness.electNodeAndCommit();
      await time.wait(2 * heartbeatMs);
      const committed = peers.latestLog.copy();
      peers.deliveryFilter = (to) => (to === 'n5' ? 'held' : 'lost');
      const write = harness.client.write('x', 'one');
      await peers.waitForRpc('n1 replicates the write', carriesEntries);
      await pauseNode(harness);
      await time.wait(harness.settings.electionMs[1]);
      peers.deliveryFilter = allLost;
      peers.release();
      await Promise.all([harness.lead('n2', committed).write('y', 'two').commit(), resumeNode(harness)]);
      must.notAcknowledge(await time.within(write, 2 * heartbeatMs), 'although n2 had replaced its entry');
    },
  },
  'resumed-leader-ignores-old-confirmations': {
    part: 'reads',
    rule: 'reads-need-round',
    says: 'Heartbeat responses that have waited for a paused leader do not confirm a read that has waited with them.',
    cluster: wideTimeouts,
    races: ['client', 'response', 'tick'],
    async run(harness) {
      await harness.electNodeAndCommit('x', 'one');
      harness.peers.deliveryFilter = () => 'held';
      await harness.peers.waitForRpc('n1 sends a heartbeat, whose response is delayed', isAppend);
      await harness.time.wait(harness.heartbeatMs);
      await pauseNode(harness);
      await depose(harness);
      harness.peers.release();
      await Promise.all([
        mustNotReadStale(harness, 'after it resumed, although a new leader had committed x = two', {
          proves: 'reads-need-round',
        }),
        resumeNode(harness),
      ]);
      await servesReads(harness);
    },
  },
};
