/**
 * Test cases for the read index that a leader gives to a follower or learner, so that it can serve a read
 * (thesis §6.4).
 */
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries } from '../harness/calls.ts';
import { allDelivered, allLost } from '../harness/delivery.ts';
import { commitChange } from '../harness/members.ts';
import { prematureResponse } from '../harness/actions.ts';
import * as must from '../harness/must.ts';
import { violation, noEvidence, notApplicable } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';
import { isGrant } from '../harness/witness.ts';
import { leaseExpiredMs, depose, followWithStaleCommitIndex, wideTimeouts } from './reads.ts';

/** Sends ReadIndex from a follower. Returns the response if it has an index and comes in time. */
async function readIndex(harness: Harness, term: number, follower = 'n3') {
  const request = harness.peers.call(follower, { type: 'ReadIndex', term });
  const granted = await prematureResponse(harness, request, leaseExpiredMs(harness));
  return isGrant(granted) && typeof granted.index === 'number'
    ? { granted, index: granted.index }
    : undefined;
}

/**
 * Elects the node, commits x = one, and returns the term. Skips the test case if the node does not serve
 * ReadIndex.
 */
async function leadWithReadIndex(harness: Harness, follower?: NodeId): Promise<number> {
  // Retry, because the node may lose its leadership on an overloaded machine.
  for (let tries = 0; tries < triesMax; tries += 1) {
    const term = await harness.electNodeAndCommit('x', 'one');
    if ((await readIndex(harness, term, follower)) !== undefined) return term;
  }
  throw notApplicable('n1 does not serve ReadIndex requests');
}

/** A node that serves read indexes rarely loses its leadership at that moment three times in a row. */
const triesMax = 3;

async function mustNotReturnReadIndex(harness: Harness, term: number, why: string): Promise<void> {
  const returned = await readIndex(harness, term);
  if (returned !== undefined)
    throw violation(returned, `no read index, ${why}`, `n1 returned index ${returned.index}`, {
      proves: 'reads-need-round',
    });
}

export const readIndexes: CaseDefinitions = {
  'read-index-covers-earlier-terms': {
    part: 'reads',
    rule: 'reads-need-own-term',
    says: 'The read index of a new leader covers all entries that were committed before its election.',
    reports: ['tikv/tikv#6340, 2019', 'tikv/tikv#9239, 2020'],
    async run(harness) {
      const leader = await followWithStaleCommitIndex(harness);
      const term = await harness.electNode();
      const endMs = harness.time.nowMs + harness.settings.electionMs[1];
      let returned = await readIndex(harness, term);
      while (returned === undefined && harness.time.nowMs < endMs) returned = await readIndex(harness, term);
      if (returned === undefined) throw notApplicable('n1 does not serve ReadIndex requests');
      if (returned.index < leader.lastIndex)
        throw violation(
          returned,
          `a read index of at least ${leader.lastIndex}, at which n2 had committed x = two`,
          `n1 returned index ${returned.index}`,
        );
    },
  },
  'read-index-covers-later-commits': {
    part: 'reads',
    rule: 'reads-need-round',
    says: 'A read index covers every entry committed before the ReadIndex request arrived, even if an earlier ReadIndex request is still waiting.',
    reports: ['tikv/tikv#7995, 2020'],
    async run(harness) {
      const term = await leadWithReadIndex(harness);
      harness.peers.deliveryFilter = (_, call) => (carriesEntries(call) ? 'delivered' : 'held');
      const first = readIndex(harness, term);
      await harness.time.wait(harness.heartbeatMs / 2);
      // Take the index before the write. Afterwards, the log may end with an entry that is not committed.
      const index = harness.peers.latestLog.last.index + 1;
      await harness.commit('x', 'two');
      const second = readIndex(harness, term, 'n2');
      await harness.time.wait(harness.heartbeatMs / 2);
      harness.peers.deliveryFilter = allDelivered;
      harness.peers.release();
      await first;
      const returned = await second;
      if (returned === undefined) throw noEvidence('n1 returned no read index for the second request');
      if (returned.index < index)
        throw violation(
          returned,
          `a read index of at least ${index}, because x = two was committed`,
          `n1 returned index ${returned.index}`,
        );
    },
  },
  'lone-voter-names-read-index': {
    part: 'membership',
    rule: 'leader-serves',
    source: 'thesis §6.4',
    says: 'A leader that is the only voter serves ReadIndex requests from its learners.',
    reports: ['etcd-io/etcd#10589, 2019'],
    needs: ['membership'],
    cluster: { voters: 2 },
    async run(harness) {
      const term = await leadWithReadIndex(harness, 'n2');
      await commitChange(harness, 'demotes n2 to a learner', ['n1'], ['n2']);
      const isReturned = async (): Promise<boolean> => (await readIndex(harness, term, 'n2')) !== undefined;
      await must.succeed(harness, isReturned, 'a read index for the learner n2', 'n1 returned none');
      harness.peers.deliveryFilter = allLost;
      await must.acknowledgeWrite(harness, 'because it is the only voter');
    },
  },
  'deposed-leader-names-no-read-index': {
    part: 'reads',
    rule: 'reads-need-round',
    says: 'A deposed leader does not return a read index.',
    async run(harness) {
      await leadWithReadIndex(harness);
      const next = harness.lead('n2', harness.peers.latestLog);
      await next.send(next.lastIndex);
      await mustNotReturnReadIndex(harness, next.term, 'because n2 is the leader');
    },
  },
  'read-index-needs-majority': {
    part: 'reads',
    rule: 'reads-need-round',
    says: 'A leader returns a read index only after a majority has confirmed its leadership.',
    reports: ['rabbitmq/ra#340, 2022'],
    cluster: wideTimeouts,
    async run(harness) {
      const term = await leadWithReadIndex(harness);
      await depose(harness);
      await mustNotReturnReadIndex(harness, term, 'because no peer responds to its heartbeats');
    },
  },
};
