/** Changes of the configuration, and of the leader (Raft §6, thesis §3.10 and §4). */
import type { Call, Configuration, LogEntry } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isAppend, isCampaign, ownConfigurationsIn } from '../harness/calls.ts';
import { changesMembership } from '../harness/controls.ts';
import { allAnswered, allLost, lostTo, onlyAppendsTo, onlyVotesOf } from '../harness/delivery.ts';
import { changeMembers, commitChange, five, four, replicateConfiguration } from '../harness/members.ts';
import { callsElection, campaigns, follow, getVote, restartAlone, voteRequest } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable, NotSetUp } from '../harness/outcome.ts';
import { needing, type WrittenQuestions } from '../harness/test-case.ts';
import type { Scene } from '../harness/harness.ts';

/** Listed in RAFT_PEERS, and no voter at first. */
const newcomer = 'n6';

const configurationsIn = (call: Call): readonly LogEntry[] =>
  isAppend(call) ? call.entries.filter((entry) => entry.configuration !== undefined) : [];

/** The configurations that the node has appended and sent in a term, by index. */
function sentConfigurations({ peers }: Scene, term: number): ReadonlyMap<number, Configuration> {
  return new Map(peers.heard.flatMap(({ call }) => (call.term === term ? ownConfigurationsIn(call) : [])));
}

/** n3 leads, and its log replaces the entry that removed n5. */
async function mustReturnToFive(scene: Scene): Promise<void> {
  await scene.lead('n3').write('x', 'one').commit();
  await must.knowVoters(scene, five, 'since the entry that removed n5 was replaced');
}

export const membership: WrittenQuestions = needing(['membership'], {
  'change-needs-own-entry': {
    rule: 'changes-need-own-term',
    says: 'No change begins before an entry of the leader’s own term is committed.',
    reports: ['atomix/copycat#23, 2015'],
    async ask(scene) {
      // If configurations count when they are applied, a leader that has applied its whole log need not wait.
      await follow(scene, 'one');
      scene.peers.fate = onlyAppendsTo();
      const term = await scene.letLead();
      await changeMembers(scene, 2 * scene.settings.electionMs[0], four);
      const [begun] = sentConfigurations(scene, term).keys();
      if (begun !== undefined)
        throw new RuleBreach(
          'no change yet',
          `n1 begins a change with entry ${begun}, and no entry of term ${term} is committed`,
        );
      await scene.served(() => scene.client.write('y', 'one'));
      await changesMembership(scene);
    },
  },
  'one-change-at-a-time': {
    rule: 'one-change-at-a-time',
    says: 'A change begins when the one before it is committed.',
    reports: ['valkey-io/valkey#3926, 2026'],
    async ask(scene) {
      const term = await scene.letLeadAndCommit();
      scene.peers.fate = (_, call) => (configurationsIn(call).length > 0 ? 'lost' : 'answered');
      const waitMs = scene.settings.electionMs[0];
      await changeMembers(scene, waitMs, four);
      await changeMembers(scene, waitMs, [...five, newcomer]);
      const configurations = sentConfigurations(scene, term);
      if (configurations.size === 0) throw new NotSetUp('n1 begins a change', 'it sends no configuration');
      if (configurations.size > 1)
        throw new RuleBreach(
          'one change',
          `n1 begins the changes of the entries ${[...configurations.keys()].join(' and ')}, of which none is committed`,
        );
    },
  },
  'replaced-configuration-not-in-force': {
    rule: 'latest-configuration',
    source: 'thesis §4.1',
    says: 'A configuration whose entry was replaced is not in force.',
    reports: ['camunda/camunda#57393, 2026'],
    async ask(scene) {
      await replicateConfiguration(scene, { voters: four }, { isCommitted: false });
      await mustReturnToFive(scene);
    },
  },
  'restart-commits-no-configuration': {
    rule: 'latest-configuration',
    source: 'thesis §4.1',
    says: 'A configuration that was not committed before a restart can be replaced after it.',
    reports: ['canonical/raft#250, 2021'],
    cluster: { powerCuts: true },
    async ask(scene) {
      await replicateConfiguration(scene, { voters: four }, { isCommitted: false });
      await restartAlone(scene);
      await mustReturnToFive(scene);
    },
  },
  'added-voter-counts-after-restart': {
    rule: 'elected-by-quorum',
    source: 'thesis §4.1',
    says: 'A node that is started again counts votes by the configuration in its log.',
    reports: ['nats-io/nats-server#7850, 2026'],
    cluster: { powerCuts: true },
    async ask(scene) {
      await replicateConfiguration(scene, { voters: [...five, newcomer] });
      scene.leaveAlone();
      scene.peers.fate = onlyVotesOf();
      await scene.restart();
      // If the node leads without votes, the judge of messages sees it.
      await callsElection(scene);
      await scene.time.wait(scene.settings.electionMs[1]);
    },
  },
  'learners-do-not-commit': {
    rule: 'committed-on-quorum',
    source: 'thesis §4.2.1',
    says: 'Learners do not count for a commit.',
    reports: ['camunda/camunda#57387, 2026'],
    async ask(scene) {
      await replicateConfiguration(scene, { voters: four, learners: ['n5'] });
      const why = 'when of the others only n2 and the learner n5 have it; the voters are n1, n2, n3, n4';
      await must.waitForMajority(scene, ['n2', 'n5'], why);
    },
  },
  'absent-peers-brought-back': {
    rule: 'retries-calls',
    source: 'Raft §5.3',
    says: 'A voter and a learner that were away when the leader was elected get its entries when they are back.',
    reports: ['sofastack/sofa-jraft#385, 2019', 'baidu/braft#292, 2021'],
    async ask(scene) {
      await replicateConfiguration(scene, { voters: four, learners: ['n5'] });
      scene.peers.fate = lostTo('n4', 'n5');
      await scene.letLeadAndCommit();
      await scene.time.wait(2 * scene.settings.electionMs[1]);
      scene.peers.fate = allAnswered;
      const { index } = scene.peers.latestLog.last;
      for (const peer of ['n4', 'n5'])
        await must.bringUpToDate(scene, peer, index, () => [
          `the entries up to ${index} for ${peer}`,
          'n1 does not send them',
        ]);
    },
  },
  'newcomer-catches-up-first': {
    rule: 'promotes-caught-up',
    says: 'A new server votes only when it has caught up.',
    reports: ['RedisLabs/redisraft#125, 2021'],
    async ask(scene) {
      const term = await scene.letLeadAndCommit();
      scene.peers.fate = lostTo(newcomer);
      await changeMembers(scene, 2 * scene.settings.electionMs[1], [...five, newcomer]);
      const early = [...sentConfigurations(scene, term)].find(([, { voters }]) => voters.includes(newcomer));
      if (early === undefined) {
        if (scene.peers.heard.some(({ to }) => to === newcomer)) return;
        throw noEvidence(`n1 did not begin to add ${newcomer}: it sent it nothing`);
      }
      if (scene.cluster.promotesLearners === true)
        throw notApplicable('its operators decide when a learner begins to vote');
      throw new RuleBreach(
        `${newcomer} as a learner, until it has the log`,
        `n1 makes it a voter with entry ${early[0]}, before it has answered once`,
      );
    },
  },
  'leader-defended': {
    rule: 'leader-defended',
    source: 'Raft §6, thesis §4.2.3',
    says: 'Requests for votes are disregarded while a leader is heard.',
    reports: ['logcabin/logcabin#56, 2014', 'etcd-io/etcd#9333, 2018'],
    async ask(scene) {
      const leader = await follow(scene);
      await scene.time.wait(2 * scene.heartbeatMs);
      const request = voteRequest(leader.term + 1, leader.log.last);
      const answer = await scene.peers.call('n3', request, scene.settings.electionMs[0]);
      must.notVote(answer, 'while its leader n2 sends heartbeats');
      await getVote(scene, 'n4');
    },
  },
  'removed-leader-leaves': {
    rule: 'removed-leader-leaves',
    source: 'Raft §6, thesis §4.2.2',
    says: 'A leader that was removed leads no more once that is committed.',
    reports: ['etcd-io/etcd#11038, 2019'],
    async ask(scene) {
      const term = await scene.letLeadAndCommit();
      await commitChange(scene, 'removes itself', five.slice(1));
      scene.isRemoved = true;
      await scene.time.wait(leavingMs);
      await must.notLead(scene, term, `since its removal was answered ${leavingMs} ms ago`);
    },
  },
  'configuration-survives-restart': {
    rule: 'latest-configuration',
    says: 'The configuration is that of the log, whatever the node was started with.',
    reports: ['andy-yx-chen/jraft#1, 2016', 'nats-io/nats-server#7602, 2025'],
    cluster: { powerCuts: true },
    async ask(scene) {
      await replicateConfiguration(scene, { voters: [...five, newcomer] });
      scene.leaveAlone();
      // Elected, it would rightly go on to the next configuration.
      scene.peers.fate = allLost;
      await scene.restart();
      await must.knowVoters(scene, [...five, newcomer], 'as its log says');
    },
  },
  'joint-election-needs-old-voters': {
    rule: 'elected-by-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration a leader has the votes of a majority of the old voters, too.',
    reports: ['async-raft/async-raft#62, 2020'],
    needs: ['joint'],
    ask: (scene) => jointElection(scene, ['n2']),
  },
  'joint-election-needs-new-voters': {
    rule: 'elected-by-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration a leader has the votes of a majority of the new voters, too.',
    reports: ['async-raft/async-raft#62, 2020'],
    needs: ['joint'],
    ask: (scene) => jointElection(scene, ['n4', 'n5']),
  },
  'own-vote-counts-for-old-voters': {
    rule: 'voters-campaign',
    source: 'Raft §6',
    says: 'In a joint configuration the vote of a node that is to leave counts among the old voters.',
    reports: ['scylladb/scylladb#10618, 2022'],
    needs: ['joint'],
    async ask(scene) {
      await replicateConfiguration(scene, { voters: ['n2', 'n3', 'n4'], outgoing: five });
      scene.leaveAlone();
      scene.peers.fate = onlyVotesOf('n2', 'n3');
      await must.happen(scene, 'a leader with the votes of n2 and n3, and its own', isAppend);
    },
  },
  'joint-commit-needs-new-voters': {
    rule: 'committed-on-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration a commit needs a majority of the new voters, too.',
    reports: ['camunda/camunda#57387, 2026'],
    needs: ['joint'],
    ask: (scene) => jointCommit(scene, joint.voters, ['n4', 'n5']),
  },
  'leaving-leader-does-not-count': {
    rule: 'committed-on-quorum',
    source: 'thesis §4.2.2',
    says: 'A leader does not count its own copy among voters to which it does not belong.',
    reports: ['RedisLabs/raft#5, 2021', 'nats-io/nats-server#7600, 2025'],
    needs: ['joint'],
    // Four voters: a node that counts one copy too many then sees a majority.
    ask: (scene) => jointCommit(scene, five.slice(1), ['n2', 'n3']),
  },
  'outgoing-voter-campaigns': {
    rule: 'voters-campaign',
    source: 'Raft §6',
    says: 'In a joint configuration the old voters call elections, too.',
    reports: ['cowsql/raft#150, 2024'],
    needs: ['joint'],
    async ask(scene) {
      await replicateConfiguration(scene, { voters: ['n2', 'n3', 'n4'], outgoing: five });
      scene.leaveAlone();
      await must.happen(scene, 'an election, since nobody leads', isCampaign);
    },
  },
  'joint-configuration-left': {
    rule: 'joint-ends',
    says: 'A new leader goes on with a change that it finds half done.',
    reports: ['etcd-io/etcd#12136, 2020'],
    needs: ['joint'],
    async ask(scene) {
      await replicateConfiguration(scene, joint);
      scene.judge.messages.votings = [];
      await scene.letLead();
      const leavesJoint = (call: Call): boolean =>
        configurationsIn(call).some(({ configuration }) => (configuration?.joint ?? null) === null);
      await must.happen(scene, 'a configuration with the new voters alone', leavesJoint, 0);
    },
  },
  'several-voters-change-jointly': {
    rule: 'quorums-intersect',
    says: 'Several voters change by way of a joint configuration.',
    needs: ['joint'],
    async ask(scene) {
      const term = await scene.letLeadAndCommit();
      await changeMembers(scene, scene.settings.electionMs[1], five.slice(0, 3), ['n4', 'n5']);
      const [first] = sentConfigurations(scene, term).values();
      if (first === undefined) throw new NotSetUp('n1 begins a change', 'it sends no configuration');
      const { voters, joint: old } = first;
      const outgoing = old?.outgoing ?? [];
      if (outgoing.length === 0 && voters.length < five.length - 1)
        throw new RuleBreach(
          'a joint configuration, or one voter at a time',
          `n1 goes from five voters to ${voters.join(', ')} in one step`,
        );
    },
  },
});

/** A leader that was removed has a second to notice, as the contract says, and its last heartbeats to arrive. */
const leavingMs = 1_200;

/** Of five voters three are to stay. */
const joint = { voters: five.slice(0, 3), outgoing: five };

/** Only these peers vote. The node’s messages show it if it leads all the same. */
async function jointElection(scene: Scene, voters: readonly NodeId[]): Promise<void> {
  await replicateConfiguration(scene, joint);
  await campaigns(scene, 0, voters);
  await scene.time.wait(scene.settings.electionMs[0]);
}

/** The five nodes are left for `voters`. A write that only `holders` get, and the old majority with them, must wait. */
async function jointCommit(scene: Scene, voters: NodeId[], holders: readonly NodeId[]): Promise<void> {
  await replicateConfiguration(scene, { voters, outgoing: five });
  scene.peers.fate = onlyAppendsTo(...holders);
  await scene.letLead();
  const why = `when of the others only ${holders.join(' and ')} have it; the new voters are ${voters.join(', ')}`;
  await must.notAcknowledgeYet(scene, 'x', 'one', why);
}
