/** Leadership transfer (thesis §3.10). */
import type { RpcResponse } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries, isCampaign, isPreVote, isVoteRequest } from '../harness/calls.ts';
import { transfersLeadership } from '../harness/controls.ts';
import { lostTo } from '../harness/delivery.ts';
import { commitChange, fourVoters, retryChangeMembers } from '../harness/members.ts';
import { followLeader, prematureWaitMs, tryTransfer, waitForTimeoutNow } from '../harness/actions.ts';
import { requestVote } from '../harness/request-vote.ts';
import * as must from '../harness/must.ts';
import { advice, violation, noEvidence, type Claim } from '../harness/outcome.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

export const transfers: CaseDefinitions = requiringFeatures(['transfer'], {
  'timeout-now-starts-election': {
    part: 'membership',
    rule: 'transfer-starts-election',
    says: 'A follower that receives TimeoutNow starts an election immediately, even while it receives heartbeats.',
    reports: ['canonical/raft#203, 2021'],
    cluster: { electionMs: [2_000, 3_000] },
    async run(harness) {
      const leader = await followLeader(harness);
      // Drop the node's pre-vote requests. Real peers would deny a pre-vote while n2 is still sending
      // heartbeats.
      harness.peers.deliveryFilter = (_, call) => (isPreVote(call) ? 'lost' : 'delivered');
      const since = harness.peers.received.length;
      const hasCampaigned = async (): Promise<boolean> => {
        const timeoutNow = { type: 'TimeoutNow', term: leader.term } as const;
        void harness.peers.call('n2', timeoutNow);
        await harness.time.wait(prematureWaitMs);
        const calls = harness.peers.rpcsSince(since);
        if (calls.some(isVoteRequest)) return true;
        const sent = calls.find(isCampaign);
        if (sent === undefined) return false;
        // Peers of the same design may grant a pre-vote that has the `transfer` flag.
        if (sent.transfer === true)
          throw advice(sent, 'an immediate election', 'n1 requested pre-votes first', {
            because: [timeoutNow],
          });
        throw violation(
          { sent },
          'an immediate election',
          'n1 requested pre-votes, which peers with a leader deny',
          { proves: 'transfer-starts-election', because: [timeoutNow] },
        );
      };
      await must.succeed(harness, hasCampaigned, 'an immediate election', 'n1 ignored every TimeoutNow', {
        proves: 'transfer-starts-election',
      });
    },
  },
  'successor-gets-vote': {
    part: 'membership',
    rule: 'transfer-starts-election',
    says: 'A follower votes for the target of a leadership transfer, even while it receives heartbeats.',
    reports: ['baidu/braft#262, 2021'],
    async run(harness) {
      const { log } = await followLeader(harness, 'one');
      await mustVote(harness, 'the target of the leadership transfer from n2', () =>
        requestVote(harness, 'n3', harness.peers.newTerm(), log.last),
      );
    },
  },
  'leader-votes-for-successor': {
    part: 'membership',
    rule: 'transfer-starts-election',
    says: 'A leader votes for the node to which it has sent TimeoutNow.',
    reports: ['canonical/raft#139, 2020'],
    run: (harness) => mustVoteForSuccessor(harness),
  },
  'writes-wait-for-successor': {
    part: 'membership',
    rule: 'transfer-to-whole-log',
    says: 'A leader appends no entries after it has sent TimeoutNow, because the target of the transfer would be missing those entries.',
    reports: ['hashicorp/raft#487, 2022'],
    run: (harness) =>
      mustVoteForSuccessor(harness, async () => {
        void harness.client.write('x', 'one').catch(() => undefined);
        await harness.time.wait(harness.heartbeatMs);
      }),
  },
  'hands-over-whole-log': {
    part: 'membership',
    rule: 'transfer-to-whole-log',
    says: 'A leader sends TimeoutNow only to a node that has all of the leader’s entries.',
    reports: ['redpanda-data/redpanda#2606, 2021'],
    async run(harness) {
      await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = (to, call) =>
        to === 'n3' && carriesEntries(call) ? 'lost' : 'delivered';
      await harness.client.write('x', 'one');
      await mustNotHandOver(harness, 'n3', `which is missing entry ${harness.peers.latestLog.last.index}`, {
        proves: 'transfer-to-whole-log',
      });
      await transfersLeadership(harness);
    },
  },
  'hands-over-to-voter': {
    part: 'membership',
    rule: 'transfer-to-voter',
    says: 'A leader transfers leadership only to a voter.',
    reports: ['tikv/raft-rs#164, 2019', 'hashicorp/raft#398, 2020'],
    needs: ['membership'],
    async run(harness) {
      await harness.electNodeAndCommit();
      await commitChange(harness, 'removes n5', fourVoters);
      await mustNotHandOver(harness, 'n5', 'which was removed', { proves: 'transfer-to-voter' });
      await mustNotHandOver(harness, 'n5', 'because the transfer target is n3', {
        successor: 'n3',
        proves: 'transfer-to-voter',
      });
      await transfersLeadership(harness);
    },
  },
  'serves-after-successor-left': {
    part: 'membership',
    rule: 'leader-serves',
    source: 'thesis §3.10',
    says: 'A leader accepts writes again after a failed transfer, even if the target is then removed.',
    reports: ['etcd-io/etcd#11326, 2019'],
    needs: ['membership'],
    async run(harness) {
      await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = lostTo('n5');
      await harness.time.within(harness.client.requestTransfer('n5'), 2 * harness.settings.electionMs[1]);
      const { result: status } = await retryChangeMembers(harness, fourVoters);
      await must.acknowledgeWrite(harness, 'because the transfer target n5 was removed');
      if (status !== 200) throw noEvidence(`n1 did not remove n5 (${status ?? 'no response'})`);
    },
  },
});

function mustVote(
  harness: Harness,
  why: string,
  request: () => Promise<RpcResponse | undefined>,
): Promise<void> {
  const isGranted = async (): Promise<boolean> => (await request())?.voteGranted === true;
  return must.succeed(harness, isGranted, `a vote for n3, ${why}`, 'n1 granted none');
}

/**
 * Elects the node, makes it send TimeoutNow to n3, runs `meanwhile`, and checks that the node votes for n3.
 */
async function mustVoteForSuccessor(harness: Harness, meanwhile?: () => Promise<void>): Promise<void> {
  await mustVote(harness, 'to which it has sent TimeoutNow', async () => {
    await harness.electNodeAndCommit();
    await waitForTimeoutNow(harness, 'n3');
    // The node may append entries of its own until it sends TimeoutNow.
    const { last } = harness.peers.latestLog;
    await meanwhile?.();
    return requestVote(harness, 'n3', harness.peers.newTerm(), last);
  });
}

/**
 * Requests a leadership transfer to `successor`, and checks that the node sends no TimeoutNow to the peer
 * `to`. By default, these are the same peer.
 */
async function mustNotHandOver(
  harness: Harness,
  to: NodeId,
  why: string,
  { successor = to, ...claim }: Claim & { readonly successor?: NodeId },
): Promise<void> {
  const sent = await tryTransfer(harness, to, successor);
  if (sent !== undefined) throw violation({ sent }, `no TimeoutNow to ${to}, ${why}`, 'n1 sent one', claim);
}
