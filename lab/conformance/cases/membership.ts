/** Changes of the configuration, and of the leader (Raft §6, thesis §3.10 and §4). */
import type { Call, Configuration, LogEntry } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isAppend, isCampaign, ownConfigurationsIn } from '../harness/calls.ts';
import { changesMembership } from '../harness/controls.ts';
import { allDelivered, allLost, lostTo, onlyAppendsTo, onlyVotesOf } from '../harness/delivery.ts';
import { changeMembers, commitChange, five, four, replicateConfiguration } from '../harness/members.ts';
import { callsElection, campaigns, follow, getVote, restartAlone, voteRequest } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence, notApplicable, NotSetUp } from '../harness/outcome.ts';
import { needing, type CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/** Listed in RAFT_PEERS, and no voter at first. */
const newcomer = 'n6';

const configurationsIn = (call: Call): readonly LogEntry[] =>
  isAppend(call) ? call.entries.filter((entry) => entry.configuration !== undefined) : [];

/** The configurations that the node has appended and sent in a term, by index. */
function sentConfigurations({ peers }: Harness, term: number): ReadonlyMap<number, Configuration> {
  return new Map(peers.heard.flatMap(({ call }) => (call.term === term ? ownConfigurationsIn(call) : [])));
}

/** n3 leads, and its log replaces the entry that removed n5. */
async function mustReturnToFive(harness: Harness): Promise<void> {
  await harness.lead('n3').write('x', 'one').commit();
  await must.knowVoters(harness, five, 'since the entry that removed n5 was replaced');
}

export const membership: CaseDefinitions = needing(['membership'], {
  'change-needs-own-entry': {
    rule: 'changes-need-own-term',
    says: 'No change begins before an entry of the leader’s own term is committed.',
    reports: ['atomix/copycat#23, 2015'],
    async ask(harness) {
      // If configurations count when they are applied, a leader that has applied its whole log need not wait.
      await follow(harness, 'one');
      harness.peers.fate = onlyAppendsTo();
      const term = await harness.letLead();
      await changeMembers(harness, 2 * harness.settings.electionMs[0], four);
      const [begun] = sentConfigurations(harness, term).keys();
      if (begun !== undefined)
        throw new RuleBreach(
          'no change yet',
          `n1 begins a change with entry ${begun}, and no entry of term ${term} is committed`,
        );
      await harness.served(() => harness.client.write('y', 'one'));
      await changesMembership(harness);
    },
  },
  'one-change-at-a-time': {
    rule: 'one-change-at-a-time',
    says: 'A change begins when the one before it is committed.',
    reports: ['valkey-io/valkey#3926, 2026'],
    async ask(harness) {
      const term = await harness.letLeadAndCommit();
      harness.peers.fate = (_, call) => (configurationsIn(call).length > 0 ? 'lost' : 'answered');
      const waitMs = harness.settings.electionMs[0];
      await changeMembers(harness, waitMs, four);
      await changeMembers(harness, waitMs, [...five, newcomer]);
      const configurations = sentConfigurations(harness, term);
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
    async ask(harness) {
      await replicateConfiguration(harness, { voters: four }, { isCommitted: false });
      await mustReturnToFive(harness);
    },
  },
  'restart-commits-no-configuration': {
    rule: 'latest-configuration',
    source: 'thesis §4.1',
    says: 'A configuration that was not committed before a restart can be replaced after it.',
    reports: ['canonical/raft#250, 2021'],
    cluster: { powerCuts: true },
    async ask(harness) {
      await replicateConfiguration(harness, { voters: four }, { isCommitted: false });
      await restartAlone(harness);
      await mustReturnToFive(harness);
    },
  },
  'added-voter-counts-after-restart': {
    rule: 'elected-by-quorum',
    source: 'thesis §4.1',
    says: 'A node that is started again counts votes by the configuration in its log.',
    reports: ['nats-io/nats-server#7850, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      await replicateConfiguration(harness, { voters: [...five, newcomer] });
      harness.leaveAlone();
      harness.peers.fate = onlyVotesOf();
      await harness.restart();
      // If the node leads without votes, the judge of messages sees it.
      await callsElection(harness);
      await harness.time.wait(harness.settings.electionMs[1]);
    },
  },
  'learners-do-not-commit': {
    rule: 'committed-on-quorum',
    source: 'thesis §4.2.1',
    says: 'Learners do not count for a commit.',
    reports: ['camunda/camunda#57387, 2026'],
    async ask(harness) {
      await replicateConfiguration(harness, { voters: four, learners: ['n5'] });
      const why = 'when of the others only n2 and the learner n5 have it; the voters are n1, n2, n3, n4';
      await must.waitForMajority(harness, ['n2', 'n5'], why);
    },
  },
  'absent-peers-brought-back': {
    rule: 'retries-calls',
    source: 'Raft §5.3',
    says: 'A voter and a learner that were away when the leader was elected get its entries when they are back.',
    reports: ['sofastack/sofa-jraft#385, 2019', 'baidu/braft#292, 2021'],
    async ask(harness) {
      await replicateConfiguration(harness, { voters: four, learners: ['n5'] });
      harness.peers.fate = lostTo('n4', 'n5');
      await harness.letLeadAndCommit();
      await harness.time.wait(2 * harness.settings.electionMs[1]);
      harness.peers.fate = allDelivered;
      const { index } = harness.peers.latestLog.last;
      for (const peer of ['n4', 'n5'])
        await must.bringUpToDate(harness, peer, index, () => [
          `the entries up to ${index} for ${peer}`,
          'n1 does not send them',
        ]);
    },
  },
  'newcomer-catches-up-first': {
    rule: 'promotes-caught-up',
    says: 'A new server votes only when it has caught up.',
    reports: ['RedisLabs/redisraft#125, 2021'],
    async ask(harness) {
      const term = await harness.letLeadAndCommit();
      harness.peers.fate = lostTo(newcomer);
      await changeMembers(harness, 2 * harness.settings.electionMs[1], [...five, newcomer]);
      const early = [...sentConfigurations(harness, term)].find(([, { voters }]) =>
        voters.includes(newcomer),
      );
      if (early === undefined) {
        if (harness.peers.heard.some(({ to }) => to === newcomer)) return;
        throw noEvidence(`n1 did not begin to add ${newcomer}: it sent it nothing`);
      }
      if (harness.cluster.promotesLearners === true)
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
    async ask(harness) {
      const leader = await follow(harness);
      await harness.time.wait(2 * harness.heartbeatMs);
      const request = voteRequest(leader.term + 1, leader.log.last);
      const answer = await harness.peers.call('n3', request, harness.settings.electionMs[0]);
      must.notVote(answer, 'while its leader n2 sends heartbeats');
      await getVote(harness, 'n4');
    },
  },
  'removed-leader-leaves': {
    rule: 'removed-leader-leaves',
    source: 'Raft §6, thesis §4.2.2',
    says: 'A leader that was removed leads no more once that is committed.',
    reports: ['etcd-io/etcd#11038, 2019'],
    async ask(harness) {
      const term = await harness.letLeadAndCommit();
      await commitChange(harness, 'removes itself', five.slice(1));
      harness.isRemoved = true;
      await harness.time.wait(leavingMs);
      await must.notLead(harness, term, `since its removal was answered ${leavingMs} ms ago`);
    },
  },
  'configuration-survives-restart': {
    rule: 'latest-configuration',
    says: 'The configuration is that of the log, whatever the node was started with.',
    reports: ['andy-yx-chen/jraft#1, 2016', 'nats-io/nats-server#7602, 2025'],
    cluster: { powerCuts: true },
    async ask(harness) {
      await replicateConfiguration(harness, { voters: [...five, newcomer] });
      harness.leaveAlone();
      // Elected, it would rightly go on to the next configuration.
      harness.peers.fate = allLost;
      await harness.restart();
      await must.knowVoters(harness, [...five, newcomer], 'as its log says');
    },
  },
  'joint-election-needs-old-voters': {
    rule: 'elected-by-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration a leader has the votes of a majority of the old voters, too.',
    reports: ['async-raft/async-raft#62, 2020'],
    needs: ['joint'],
    ask: (harness) => jointElection(harness, ['n2']),
  },
  'joint-election-needs-new-voters': {
    rule: 'elected-by-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration a leader has the votes of a majority of the new voters, too.',
    reports: ['async-raft/async-raft#62, 2020'],
    needs: ['joint'],
    ask: (harness) => jointElection(harness, ['n4', 'n5']),
  },
  'own-vote-counts-for-old-voters': {
    rule: 'voters-campaign',
    source: 'Raft §6',
    says: 'In a joint configuration the vote of a node that is to leave counts among the old voters.',
    reports: ['scylladb/scylladb#10618, 2022'],
    needs: ['joint'],
    async ask(harness) {
      await replicateConfiguration(harness, { voters: ['n2', 'n3', 'n4'], outgoing: five });
      harness.leaveAlone();
      harness.peers.fate = onlyVotesOf('n2', 'n3');
      await must.happen(harness, 'a leader with the votes of n2 and n3, and its own', isAppend);
    },
  },
  'joint-commit-needs-new-voters': {
    rule: 'committed-on-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration a commit needs a majority of the new voters, too.',
    reports: ['camunda/camunda#57387, 2026'],
    needs: ['joint'],
    ask: (harness) => jointCommit(harness, joint.voters, ['n4', 'n5']),
  },
  'leaving-leader-does-not-count': {
    rule: 'committed-on-quorum',
    source: 'thesis §4.2.2',
    says: 'A leader does not count its own copy among voters to which it does not belong.',
    reports: ['RedisLabs/raft#5, 2021', 'nats-io/nats-server#7600, 2025'],
    needs: ['joint'],
    // Four voters: a node that counts one copy too many then sees a majority.
    ask: (harness) => jointCommit(harness, five.slice(1), ['n2', 'n3']),
  },
  'outgoing-voter-campaigns': {
    rule: 'voters-campaign',
    source: 'Raft §6',
    says: 'In a joint configuration the old voters call elections, too.',
    reports: ['cowsql/raft#150, 2024'],
    needs: ['joint'],
    async ask(harness) {
      await replicateConfiguration(harness, { voters: ['n2', 'n3', 'n4'], outgoing: five });
      harness.leaveAlone();
      await must.happen(harness, 'an election, since nobody leads', isCampaign);
    },
  },
  'joint-configuration-left': {
    rule: 'joint-ends',
    says: 'A new leader goes on with a change that it finds half done.',
    reports: ['etcd-io/etcd#12136, 2020'],
    needs: ['joint'],
    async ask(harness) {
      await replicateConfiguration(harness, joint);
      harness.judge.messages.votings = [];
      await harness.letLead();
      const leavesJoint = (call: Call): boolean =>
        configurationsIn(call).some(({ configuration }) => (configuration?.joint ?? null) === null);
      await must.happen(harness, 'a configuration with the new voters alone', leavesJoint, 0);
    },
  },
  'several-voters-change-jointly': {
    rule: 'quorums-intersect',
    says: 'Several voters change by way of a joint configuration.',
    needs: ['joint'],
    async ask(harness) {
      const term = await harness.letLeadAndCommit();
      await changeMembers(harness, harness.settings.electionMs[1], five.slice(0, 3), ['n4', 'n5']);
      const [first] = sentConfigurations(harness, term).values();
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
async function jointElection(harness: Harness, voters: readonly NodeId[]): Promise<void> {
  await replicateConfiguration(harness, joint);
  await campaigns(harness, 0, voters);
  await harness.time.wait(harness.settings.electionMs[0]);
}

/** The five nodes are left for `voters`. A write that only `holders` get, and the old majority with them, must wait. */
async function jointCommit(harness: Harness, voters: NodeId[], holders: readonly NodeId[]): Promise<void> {
  await replicateConfiguration(harness, { voters, outgoing: five });
  harness.peers.fate = onlyAppendsTo(...holders);
  await harness.letLead();
  const why = `when of the others only ${holders.join(' and ')} have it; the new voters are ${voters.join(', ')}`;
  await must.notAcknowledgeYet(harness, 'x', 'one', why);
}
