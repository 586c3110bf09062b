/** How leadership is handed over (thesis §3.10). */
import type { Answer } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { carriesEntries, isPreVote, isVoteRequest } from '../harness/calls.ts';
import { transfersLeadership } from '../harness/controls.ts';
import { lostTo } from '../harness/delivery.ts';
import { commitChange, four, insistOnMembers } from '../harness/members.ts';
import { requestVote, follow, handsOver, sendsTimeoutNow } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence } from '../harness/outcome.ts';
import { needing, type CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

export const transfers: CaseDefinitions = needing(['transfer'], {
  'timeout-now-starts-election': {
    rule: 'transfer-starts-election',
    says: 'A node that is told to lead calls an election at once, although it hears its leader.',
    reports: ['canonical/raft#203, 2021'],
    cluster: { electionMs: [2_000, 3_000] },
    async ask(harness) {
      const leader = await follow(harness);
      // The others hear n2, too, and wish for no election.
      harness.peers.fate = (_, call) => (isPreVote(call) ? 'lost' : 'answered');
      const since = harness.peers.heard.length;
      await harness.peers.call('n2', { type: 'TimeoutNow', term: leader.term });
      await must.comeAbout(
        harness.peers.hear('an election', isVoteRequest, { since, withinMs: 1_500 }),
        'an election at once',
        'n1 called none for 1500 ms after TimeoutNow',
      );
    },
  },
  'successor-gets-vote': {
    rule: 'transfer-starts-election',
    says: 'A node votes for the successor that its leader has chosen, although it hears that leader.',
    reports: ['baidu/braft#262, 2021'],
    async ask(harness) {
      const { log } = await follow(harness, 'one');
      await mustVote('which n2 has told to lead', () =>
        requestVote(harness, 'n3', harness.peers.newTerm(), log.last),
      );
    },
  },
  'leader-votes-for-successor': {
    rule: 'transfer-starts-election',
    says: 'A leader votes for the node that it has told to lead.',
    reports: ['canonical/raft#139, 2020'],
    ask: (harness) => mustVoteForSuccessor(harness),
  },
  'writes-wait-for-successor': {
    rule: 'transfer-to-whole-log',
    says: 'A leader that hands over appends nothing more, since its successor would lack it.',
    reports: ['hashicorp/raft#487, 2022'],
    ask: (harness) =>
      mustVoteForSuccessor(harness, async () => {
        void harness.client.write('x', 'one').catch(() => undefined);
        await harness.time.wait(harness.heartbeatMs);
      }),
  },
  'hands-over-whole-log': {
    rule: 'transfer-to-whole-log',
    says: 'Leadership is handed over only to a node that has the whole log.',
    reports: ['redpanda-data/redpanda#2606, 2021'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      harness.peers.fate = (to, call) => (to === 'n3' && carriesEntries(call) ? 'lost' : 'answered');
      await harness.client.write('x', 'one');
      await mustNotHandOver(harness, 'n3', `which lacks entry ${harness.peers.latestLog.last.index}`);
      await transfersLeadership(harness);
    },
  },
  'hands-over-to-voter': {
    rule: 'transfer-to-voter',
    says: 'Leadership is handed over only to a voter.',
    reports: ['tikv/raft-rs#164, 2019', 'hashicorp/raft#398, 2020'],
    needs: ['membership'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      await commitChange(harness, 'removes n5', four);
      await mustNotHandOver(harness, 'n5', 'which was removed');
      await mustNotHandOver(harness, 'n5', 'when n3 is to lead', 'n3');
      await transfersLeadership(harness);
    },
  },
  'serves-after-successor-left': {
    rule: 'leader-serves',
    source: 'thesis §3.10',
    says: 'A leader that could not hand over takes commands again, also if that node is removed.',
    reports: ['etcd-io/etcd#11326, 2019'],
    needs: ['membership'],
    async ask(harness) {
      await harness.letLeadAndCommit();
      harness.peers.fate = lostTo('n5');
      await harness.time.within(harness.client.requestTransfer('n5'), 2 * harness.settings.electionMs[1]);
      const status = await insistOnMembers(harness, four);
      await must.serve(harness, 'since n5, which was to lead, is removed');
      if (status !== 200) throw noEvidence(`n1 did not remove n5 (${status ?? 'no response'})`);
    },
  },
});

/** A busy node may miss one request. */
const refusalsMax = 4;

async function mustVote(why: string, ask: () => Promise<Answer | undefined>): Promise<void> {
  for (let refusals = 0; refusals < refusalsMax; refusals += 1)
    if ((await ask())?.voteGranted === true) return;
  throw new RuleBreach(`a vote for n3, ${why}`, 'n1 gives none');
}

/** The node leads, and tells n3 to. It votes for n3, whatever happens before n3 asks. */
async function mustVoteForSuccessor(harness: Harness, meanwhile?: () => Promise<void>): Promise<void> {
  await mustVote('which it has told to lead', async () => {
    await harness.letLeadAndCommit();
    const { last } = harness.peers.latestLog;
    await sendsTimeoutNow(harness, 'n3');
    await meanwhile?.();
    return requestVote(harness, 'n3', harness.peers.newTerm(), last);
  });
}

/** @param successor the node that is to lead, if it is another one */
async function mustNotHandOver(harness: Harness, to: NodeId, why: string, successor = to): Promise<void> {
  if (await handsOver(harness, to, successor))
    throw new RuleBreach(`no TimeoutNow to ${to}, ${why}`, 'n1 hands over to it');
}
