/** Who may start an election during and after a removal, and who listens to it (thesis §4.2.2, §4.2.3). */
import { followLeader } from '../harness/actions.ts';
import { voteRequest } from '../harness/request-vote.ts';
import { isCampaign } from '../harness/calls.ts';
import { allLost } from '../harness/delivery.ts';
import { fiveVoters, replicateConfiguration } from '../harness/members.ts';
import * as must from '../harness/must.ts';
import { advice } from '../harness/outcome.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

const others = fiveVoters.slice(1);

async function mustNotCampaign(harness: Harness, why: string): Promise<void> {
  const { peers, time, settings, heartbeatMs } = harness;
  harness.stopLeader();
  const since = peers.received.length;
  await time.wait(settings.electionMs[1] + 2 * heartbeatMs);
  const sent = peers.rpcsSince(since).find(isCampaign);
  if (sent !== undefined) throw advice(sent, `no election, ${why}`, 'n1 requested votes');
}

/** Requests a vote in a term after `term`, and gives advice if the node enters that term. */
async function mustKeepTerm(harness: Harness, term: number, why: string): Promise<void> {
  const { peers, heartbeatMs } = harness;
  const request = voteRequest(peers.newTerm(), peers.latestLog.last);
  // A node may ignore the request, so only its status tells.
  await peers.call('n5', request, 2 * heartbeatMs);
  await must.reportStatus(harness, why, (now) => (now.term < request.term ? {} : { term }), 0);
}

export const removals: CaseDefinitions = requiringFeatures(['membership'], {
  'campaigns-until-removal-commits': {
    part: 'membership',
    rule: 'voters-campaign',
    source: 'thesis §4.2.2',
    says: 'A node whose removal is not committed still starts elections, because it may have the only log that can win.',
    // Among these five voters, another could win too.
    isAdvice: true,
    async run(harness) {
      const leader = await harness.lead('n2').write('x', 'one').commit();
      leader.appendLocally({ term: leader.term, configuration: { voters: others, learners: [] } });
      await leader.replicate();
      harness.stopLeader();
      harness.peers.deliveryFilter = allLost;
      await must.sendRpc(harness, 'an election, because its removal is not committed', isCampaign);
    },
  },
  'former-voter-does-not-campaign': {
    part: 'membership',
    rule: 'removed-leader-leaves',
    source: 'thesis §4.2.2',
    says: 'A node starts no election once it knows that the entry which took its vote is committed.',
    isAdvice: true,
    async run(harness) {
      harness.peers.deliveryFilter = allLost;
      await replicateConfiguration(harness, { voters: others, learners: ['n1'] });
      await mustNotCampaign(harness, 'because it is a learner in a committed configuration');
      await replicateConfiguration(
        harness,
        { voters: others.slice(0, -1), learners: ['n1'] },
        { leader: harness.lead('n3', harness.peers.latestLog), isCommitted: false },
      );
      await mustNotCampaign(harness, 'because it is a learner in both of its latest configurations');
    },
  },
  'disruptive-term-ignored': {
    part: 'membership',
    rule: 'leader-defended',
    source: 'thesis §4.2.3',
    says: 'Neither a working leader nor its follower adopts the term of a vote request.',
    isAdvice: true,
    async run(harness) {
      const leader = await followLeader(harness, 'one');
      await mustKeepTerm(harness, leader.term, 'because its leader n2 is sending heartbeats');
      const term = await harness.electNodeAndCommit();
      await harness.time.wait(harness.settings.electionMs[0]);
      await mustKeepTerm(harness, term, 'because a majority follows it');
    },
  },
});
