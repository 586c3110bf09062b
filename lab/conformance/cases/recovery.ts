/**
 * Recovery from lost messages and interrupted operations (Raft §5.1). Each test case injects one fault, and
 * then checks that the node becomes fully operational again by itself. These test cases therefore also find
 * bugs that no rule of the paper names explicitly.
 */
import { lostInCrash } from '../../check/rules/impacts.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { carriesEntries, isAppend } from '../harness/calls.ts';
import {
  allDelivered,
  lostTo,
  once,
  onlyAppendsTo,
  onlyVotesOf,
  votesRefused,
  type Delivery,
} from '../harness/delivery.ts';
import { changeMembers, fourVoters } from '../harness/members.ts';
import { waitForElection, followLeader } from '../harness/actions.ts';
import { getVote } from '../harness/request-vote.ts';
import * as must from '../harness/must.ts';
import { advice } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/**
 * How long to wait for a restarted node to start an election, as a multiple of the maximum election timeout.
 * A node that takes longer is either still acting as leader or overloaded.
 */
const awaitedTimeouts = 4;

/**
 * Checks that the node retransmits. Each peer misses or does not respond to the first AppendEntries that
 * carries a write. The node must still commit the write.
 */
async function mustRetransmit(harness: Harness, delivery: Delivery, why: string): Promise<void> {
  await harness.electNodeAndCommit();
  const { index } = harness.peers.latestLog.last;
  const since = harness.peers.received.length;
  harness.peers.deliveryFilter = once(delivery, carriesEntries);
  void harness.client.write('x', 'one');
  const commitsWrite = (call: Call): boolean => isAppend(call) && call.leaderCommit > index;
  await must.sendRpc(harness, `a leaderCommit of at least ${index + 1}, ${why}`, commitsWrite, { since });
}

/** Elects the node, and starts a leadership transfer to n3, which is unreachable and is missing an entry. */
async function startStuckTransfer(harness: Harness, request?: string): Promise<void> {
  await harness.electNodeAndCommit();
  harness.peers.deliveryFilter = lostTo('n3');
  await harness.commit('x', 'one');
  const transfer = harness.client.requestTransfer('n3');
  await harness.time.wait(harness.heartbeatMs);
  if (request !== undefined) void harness.client.write('x', 'once', request);
  await harness.time.within(transfer, harness.settings.electionMs[0] / 2);
}

/**
 * Elects the node, and drops all further entries that it sends.
 * @returns the last log index of the peers
 */
async function leadWithoutReplication(harness: Harness): Promise<number> {
  await harness.electNodeAndCommit();
  harness.peers.deliveryFilter = onlyAppendsTo();
  return harness.peers.latestLog.last.index;
}

/**
 * Deposes the node. n2 becomes leader with the peers' log, truncated after index `end`, and commits a new
 * entry.
 */
async function depose(harness: Harness, end = harness.peers.latestLog.last.index): Promise<void> {
  await harness.lead('n2', harness.peers.latestLog.copy(end)).write('y', 'two').commit();
}

export const recovery: CaseDefinitions = {
  'lost-entries-sent-again': {
    part: 'replication',
    rule: 'retries-calls',
    says: 'A leader resends lost entries, even if no further writes arrive.',
    reports: ['etcd-io/etcd#13951, 2022'],
    run: (harness) =>
      mustRetransmit(harness, 'lost', 'although its first AppendEntries to each peer was lost'),
  },
  'lost-acknowledgements-made-up-for': {
    part: 'replication',
    rule: 'retries-calls',
    says: 'A leader commits a write even if the first AppendEntries responses are lost.',
    reports: ['camunda/camunda#8324, 2021'],
    run: (harness) => mustRetransmit(harness, 'held', 'although the first response from each peer was lost'),
  },
  'row-of-refusals-led-back': {
    part: 'replication',
    rule: 'goes-back-to-agreement',
    source: 'Raft §5.3, thesis §10.2.2',
    says: 'A leader resends all entries to a follower that missed one AppendEntries and rejected the following ones.',
    reports: ['hashicorp/raft#612, 2024'],
    async run(harness) {
      await harness.electNodeAndCommit();
      const first = once('lost', carriesEntries);
      harness.peers.deliveryFilter = (to, call) =>
        to !== 'n5' ? 'delivered' : first(to, call) === 'lost' ? 'lost' : 'held';
      for (const value of ['one', 'two', 'three']) await harness.commit('x', value);
      harness.peers.deliveryFilter = allDelivered;
      harness.peers.release();
      await must.bringUpToDate(harness, 'n5', harness.peers.latestLog.last.index, (end) => [
        `the entries from ${end + 1} on, which n5 rejected`,
        `n1 did not resend them within ${harness.time.livenessTimeoutMs} ms`,
      ]);
    },
  },
  'works-after-lost-elections': {
    part: 'replication',
    rule: 'leader-serves',
    source: 'Raft §5.2',
    says: 'A node is fully operational after it has lost elections and has voted for a candidate that lost.',
    reports: ['butaneprotocol/oracles#18, 2024'],
    async run(harness) {
      await followLeader(harness, 'one');
      await getVote(harness, 'n4');
      harness.peers.deliveryFilter = votesRefused;
      await waitForElection(harness);
      await harness.time.wait(harness.settings.electionMs[0]);
      await must.remainOperational(harness, 'after it lost elections');
    },
  },
  'works-after-lost-leadership': {
    part: 'replication',
    rule: 'leader-serves',
    source: 'Raft §5.3',
    says: 'A leader that was deposed during a write is fully operational when it is re-elected.',
    reports: ['async-raft/async-raft#41, 2020'],
    async run(harness) {
      const index = await leadWithoutReplication(harness);
      void harness.client.write('x', 'one');
      await harness.peers.waitForRpc('n1 replicates the write', carriesEntries);
      await depose(harness, index);
      await must.remainOperational(harness, 'after it was deposed by n2');
    },
  },
  'works-after-broken-off-transfer': {
    part: 'membership',
    rule: 'leader-serves',
    source: 'thesis §3.10',
    says: 'A leader that was deposed during a leadership transfer is fully operational when it is re-elected.',
    reports: ['hashicorp/raft#696, 2026'],
    needs: ['transfer'],
    async run(harness) {
      await startStuckTransfer(harness);
      await depose(harness);
      await must.remainOperational(harness, 'after n2 was elected during its leadership transfer to n3');
    },
  },
  'works-after-failed-transfer': {
    part: 'membership',
    rule: 'leader-serves',
    source: 'thesis §3.10',
    says: 'A leader is fully operational after a failed leadership transfer.',
    reports: ['hashicorp/raft#493, 2022', 'databendlabs/openraft#2088, 2026'],
    needs: ['transfer'],
    async run(harness) {
      await startStuckTransfer(harness);
      await harness.client.read('x');
      await must.acknowledgeWrite(harness, 'because the transfer to n3 cannot succeed');
      await must.remainOperational(harness, 'after the transfer to n3 failed');
    },
  },
  'refused-request-may-come-again': {
    part: 'membership',
    rule: 'leader-serves',
    source: 'thesis §6.3',
    says: 'A request that arrived during a failed leadership transfer is served when the client retries it.',
    reports: ['apache/ratis#1339, 2026'],
    needs: ['transfer', 'idempotency'],
    async run(harness) {
      await startStuckTransfer(harness, 'c1/1');
      await must.acknowledgeWrite(harness, 'because the transfer to n3 cannot succeed', 'c1/1');
    },
  },
  'works-after-broken-off-change': {
    part: 'membership',
    rule: 'leader-serves',
    source: 'Raft §6',
    says: 'A leader that was deposed during a membership change is fully operational when it is re-elected.',
    reports: ['cockroachdb/cockroach#105797, 2023'],
    needs: ['membership'],
    async run(harness) {
      const index = await leadWithoutReplication(harness);
      await changeMembers(harness, harness.settings.electionMs[0], fourVoters);
      await depose(harness, index);
      await must.remainOperational(harness, 'after n2 deposed it during a membership change');
    },
  },
  'begins-as-follower': {
    part: 'persistence',
    rule: 'elected-by-quorum',
    source: 'Raft §5.2',
    says: 'A leader restarts as a follower, and must win a new election to lead again.',
    reports: ['databendlabs/openraft#1771, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      const term = await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = onlyVotesOf();
      await harness.restart();
      const [, electionMs] = harness.settings.electionMs;
      if (
        (await harness.time.within(waitForElection(harness, term), awaitedTimeouts * electionMs)) !==
        undefined
      )
        return;
      // Delayed messages from before the restart have arrived by now, so check only later ones.
      const since = harness.peers.received.length;
      await harness.time.wait(electionMs);
      // openraft resumes its leadership by design. That is safe if the leader has persisted all that it sent.
      const sent = harness.peers.rpcsSince(since).find(isAppend);
      if (sent !== undefined)
        throw advice(
          sent,
          'a new election before it leads again',
          `n1 continued as the leader of term ${term} after a restart`,
        );
    },
  },
  'works-alone': {
    part: 'membership',
    rule: 'leader-serves',
    impact: lostInCrash,
    source: 'Raft §5.2',
    says: 'A single-voter cluster elects itself and serves requests, and keeps its data across a restart.',
    reports: [
      'async-raft/async-raft#29, 2019',
      'databendlabs/openraft#1246, 2024',
      'nats-io/nats-server#7642, 2025',
    ],
    // A node without the feature `membership` treats every peer as a voter, so it cannot be the only voter.
    needs: ['membership'],
    cluster: { voters: 1, powerCuts: true },
    async run(harness) {
      await must.acknowledgeWrite(harness, 'because it is the only voter');
      await harness.restart();
      await must.readValue(harness, 'x', 'one', 'as before the restart');
      await must.acknowledgeWrite(harness, 'because it is still the only voter after the restart');
    },
  },
  'works-after-restart': {
    part: 'persistence',
    rule: 'leader-serves',
    source: 'Raft §5.5',
    says: 'A leader that restarts during a write is fully operational when it is re-elected.',
    cluster: { powerCuts: true },
    async run(harness) {
      await leadWithoutReplication(harness);
      void harness.client.write('x', 'one').catch(() => undefined);
      await harness.peers.waitForRpc('n1 replicates the write', carriesEntries);
      await harness.restart();
      // Catch the node up, because its disk may be missing entries that the peers have committed.
      await harness.lead('n2', harness.peers.latestLog).replicateCommitted();
      await must.remainOperational(harness, 'after a restart');
    },
  },
};
