/** Cluster membership changes (Raft §6, thesis §4). */
import type { Call, Configuration, LogEntry } from '../../formats/history/rpc.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isAppend, isCampaign, ownConfigurationsIn } from '../harness/calls.ts';
import { changesMembership } from '../harness/controls.ts';
import { allDelivered, allLost, lostTo, onlyAppendsTo, onlyVotesOf } from '../harness/delivery.ts';
import {
  changeMembers,
  commitChange,
  fiveVoters,
  fourVoters,
  replicateConfiguration,
} from '../harness/members.ts';
import { waitForElection, startCampaign, followLeader, restartWithoutLeader } from '../harness/actions.ts';
import { getVote, voteRequest } from '../harness/request-vote.ts';
import * as must from '../harness/must.ts';
import { violation, noEvidence, notApplicable, Inconclusive } from '../harness/outcome.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/** A node that is listed in RAFT_PEERS, but is not an initial voter. */
const newNode = 'n6';

const configurationsIn = (call: Call): readonly LogEntry[] =>
  isAppend(call) ? call.entries.filter((entry) => entry.configuration !== undefined) : [];

interface SentConfiguration extends Configuration {
  readonly index: number;
  /** A request that carried the configuration. */
  readonly sent: Call;
}

/** Returns the configurations that the node has appended and sent in `term`, each once. */
function sentConfigurations({ peers }: Harness, term: number): readonly SentConfiguration[] {
  const all = peers
    .rpcsSince(0)
    .filter((sent) => sent.term === term)
    .flatMap((sent) => ownConfigurationsIn(sent).map(([index, members]) => ({ ...members, index, sent })));
  return [...new Map(all.map((configuration) => [configuration.index, configuration])).values()];
}

/** The monitor checks each configuration, but only if the node sends one. */
function requireChange(harness: Harness, term: number): void {
  if (sentConfigurations(harness, term).length === 0)
    throw new Inconclusive('n1 starts a membership change', 'it sent no configuration');
}

/** Makes n3 overwrite the entry that removed n5, and checks that the node reverts to five voters. */
async function mustReturnToFive(harness: Harness): Promise<void> {
  await harness.lead('n3').write('x', 'one').commit();
  await must.reportVoters(harness, fiveVoters, 'because the entry that removed n5 was overwritten');
}

export const membership: CaseDefinitions = requiringFeatures(['membership'], {
  'change-needs-own-entry': {
    part: 'membership',
    rule: 'changes-need-own-term',
    says: 'A leader starts no membership change until it has committed an entry from its own term.',
    reports: ['atomix/copycat#23, 2015'],
    async run(harness) {
      // Leave an uncommitted entry in the node's log, so that the node cannot have applied its whole log. In
      // some designs a configuration takes effect only when it is applied. There, a new leader that has
      // applied its whole log may change the membership at once.
      await followLeader(harness, 'one');
      // n4 acknowledges no heartbeat, because an entry that every voter has acknowledged counts as committed.
      harness.peers.deliveryFilter = (to, call) => (to === 'n4' ? 'lost' : onlyAppendsTo()(to, call));
      await harness.electNode();
      await changeMembers(harness, 2 * harness.settings.electionMs[0], fourVoters);
      await harness.retryUntilServed(() => harness.client.write('y', 'one'));
      await changesMembership(harness);
    },
  },
  'one-change-at-a-time': {
    part: 'membership',
    rule: 'one-change-at-a-time',
    says: 'A leader starts a membership change only after the previous one is committed.',
    reports: ['valkey-io/valkey#3926, 2026'],
    async run(harness) {
      const term = await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = (_, call) => (configurationsIn(call).length > 0 ? 'lost' : 'delivered');
      const waitMs = harness.settings.electionMs[0];
      await changeMembers(harness, waitMs, fourVoters);
      await changeMembers(harness, waitMs, [...fiveVoters, newNode]);
      requireChange(harness, term);
    },
  },
  'replaced-configuration-not-in-force': {
    part: 'membership',
    rule: 'latest-configuration',
    source: 'thesis §4.1',
    says: 'A node reverts to the previous configuration when an uncommitted configuration entry is overwritten.',
    reports: ['camunda/camunda#57393, 2026'],
    async run(harness) {
      await replicateConfiguration(harness, { voters: fourVoters }, { isCommitted: false });
      await mustReturnToFive(harness);
    },
  },
  'restart-commits-no-configuration': {
    part: 'membership',
    rule: 'latest-configuration',
    source: 'thesis §4.1',
    says: 'An uncommitted configuration can still be overwritten and reverted after a restart.',
    reports: ['canonical/raft#250, 2021'],
    cluster: { powerCuts: true },
    async run(harness) {
      await replicateConfiguration(harness, { voters: fourVoters }, { isCommitted: false });
      await restartWithoutLeader(harness);
      await mustReturnToFive(harness);
    },
  },
  'added-voter-counts-after-restart': {
    part: 'membership',
    rule: 'elected-by-quorum',
    source: 'thesis §4.1',
    says: 'After a restart, a candidate needs votes from a majority of the latest configuration in its log.',
    reports: ['nats-io/nats-server#7850, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      await replicateConfiguration(harness, { voters: [...fiveVoters, newNode] });
      harness.stopLeader();
      harness.peers.deliveryFilter = onlyVotesOf();
      await harness.restart();
      // No assertion is needed: the harness reports a violation if the node acts as leader without a quorum
      // of votes.
      await waitForElection(harness);
      await harness.time.wait(harness.settings.electionMs[1]);
    },
  },
  'learners-do-not-commit': {
    part: 'membership',
    rule: 'committed-on-quorum',
    source: 'thesis §4.2.1',
    says: 'Learners do not count toward the commit quorum.',
    reports: ['camunda/camunda#57387, 2026'],
    async run(harness) {
      await replicateConfiguration(harness, { voters: fourVoters, learners: ['n5'] });
      const why = 'although only n1, n2 and the learner n5 had its entry (the voters are n1, n2, n3, n4)';
      await must.notCommitOnHalf(harness, () => must.waitForMajority(harness, ['n2', 'n5'], why), ['n2']);
    },
  },
  'absent-peers-brought-back': {
    part: 'membership',
    rule: 'retries-calls',
    source: 'Raft §5.3',
    says: 'If a voter and a learner were unreachable during the election, the leader brings both up to date when they return.',
    reports: ['sofastack/sofa-jraft#385, 2019', 'baidu/braft#292, 2021'],
    async run(harness) {
      await replicateConfiguration(harness, { voters: fourVoters, learners: ['n5'] });
      harness.peers.deliveryFilter = lostTo('n4', 'n5');
      await harness.electNodeAndCommit();
      await harness.time.wait(2 * harness.settings.electionMs[1]);
      harness.peers.deliveryFilter = allDelivered;
      const { index } = harness.peers.latestLog.last;
      for (const peer of ['n4', 'n5'])
        await must.bringUpToDate(harness, peer, index, () => [
          `the entries up to ${index} for ${peer}`,
          'n1 did not send them',
        ]);
    },
  },
  'newcomer-catches-up-first': {
    part: 'membership',
    rule: 'promotes-caught-up',
    says: 'A new server becomes a voter only after it has caught up with the log.',
    reports: ['RedisLabs/redisraft#125, 2021'],
    async run(harness) {
      const term = await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = lostTo(newNode);
      await changeMembers(harness, 2 * harness.settings.electionMs[1], [...fiveVoters, newNode]);
      const early = sentConfigurations(harness, term).find(({ voters }) => voters.includes(newNode));
      if (early === undefined) {
        if (harness.peers.received.some(({ to }) => to === newNode)) return;
        throw noEvidence(`n1 did not start to add ${newNode}: it sent that node no RPC`);
      }
      if (harness.cluster.promotesLearners === true)
        throw notApplicable('in this system an operator decides when a learner is promoted');
      throw violation(
        { sent: early.sent },
        `${newNode} to be a learner until it has caught up`,
        `n1 made it a voter at index ${early.index}, before it had ever responded`,
        { proves: 'promotes-caught-up' },
      );
    },
  },
  'leader-defended': {
    part: 'membership',
    rule: 'leader-defended',
    source: 'Raft §6, thesis §4.2.3',
    says: 'A follower grants no vote while it receives heartbeats from a current leader.',
    reports: ['logcabin/logcabin#56, 2014', 'etcd-io/etcd#9333, 2018'],
    async run(harness) {
      const leader = await followLeader(harness);
      await harness.time.wait(2 * harness.heartbeatMs);
      const request = voteRequest(leader.term + 1, leader.log.last);
      const response = await harness.peers.call('n3', request, harness.settings.electionMs[0]);
      must.notVote(response, 'while its leader n2 is sending heartbeats', { proves: 'leader-defended' });
      await getVote(harness, 'n4');
    },
  },
  'removed-leader-leaves': {
    part: 'membership',
    rule: 'removed-leader-leaves',
    source: 'Raft §6, thesis §4.2.2',
    says: 'A leader steps down once its own removal from the cluster is committed.',
    reports: ['etcd-io/etcd#11038, 2019'],
    async run(harness) {
      const term = await harness.electNodeAndCommit();
      await commitChange(harness, 'removes itself', fiveVoters.slice(1));
      harness.isRemoved = true;
      await harness.time.wait(stepDownMs);
      await must.notLead(harness, term, `because it acknowledged its own removal over ${stepDownMs} ms ago`, {
        proves: 'removed-leader-leaves',
      });
    },
  },
  'configuration-survives-restart': {
    part: 'membership',
    rule: 'latest-configuration',
    says: 'After a restart, a node uses the latest configuration in its log, not its initial configuration.',
    reports: ['andy-yx-chen/jraft#1, 2016', 'nats-io/nats-server#7602, 2025'],
    cluster: { powerCuts: true },
    async run(harness) {
      await replicateConfiguration(harness, { voters: [...fiveVoters, newNode] });
      harness.stopLeader();
      // Isolate the node, because as leader it could legitimately move on to another configuration.
      harness.peers.deliveryFilter = allLost;
      await harness.restart();
      await must.reportVoters(harness, [...fiveVoters, newNode], 'as in its log');
    },
  },
  'joint-election-needs-old-voters': {
    part: 'membership',
    rule: 'elected-by-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration, a candidate also needs votes from a majority of the old voters.',
    reports: ['async-raft/async-raft#62, 2020'],
    needs: ['joint'],
    run: (harness) => jointElection(harness, ['n2']),
  },
  'joint-election-needs-new-voters': {
    part: 'membership',
    rule: 'elected-by-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration, a candidate also needs votes from a majority of the new voters.',
    reports: ['async-raft/async-raft#62, 2020'],
    needs: ['joint'],
    run: (harness) => jointElection(harness, ['n4', 'n5']),
  },
  'own-vote-counts-for-old-voters': {
    part: 'membership',
    rule: 'voters-campaign',
    source: 'Raft §6',
    says: 'In a joint configuration, a candidate that is being removed counts its own vote among the old voters.',
    reports: ['scylladb/scylladb#10618, 2022'],
    needs: ['joint'],
    async run(harness) {
      await replicateConfiguration(harness, { voters: ['n2', 'n3', 'n4'], outgoing: fiveVoters });
      harness.stopLeader();
      harness.peers.deliveryFilter = onlyVotesOf('n2', 'n3');
      await must.sendRpc(harness, 'n1 to become leader with its own vote and those of n2 and n3', isAppend);
    },
  },
  'joint-commit-needs-new-voters': {
    part: 'membership',
    rule: 'committed-on-quorum',
    source: 'Raft §6',
    says: 'In a joint configuration, committing an entry also needs a majority of the new voters.',
    reports: ['camunda/camunda#57387, 2026'],
    needs: ['joint'],
    run: (harness) => jointCommit(harness, joint.voters, ['n4', 'n5']),
  },
  'leaving-leader-does-not-count': {
    part: 'membership',
    rule: 'committed-on-quorum',
    source: 'thesis §4.2.2',
    says: 'A leader that is being removed does not count itself toward the majority of the new voters.',
    reports: ['RedisLabs/raft#5, 2021', 'nats-io/nats-server#7600, 2025'],
    needs: ['joint'],
    // The new configuration has four voters, and the leader is not one of them. n2 and n3 look like a
    // majority only if the leader wrongly counts itself too.
    run: (harness) =>
      must.notCommitOnHalf(harness, () => jointCommit(harness, fiveVoters.slice(1), ['n2', 'n3'])),
  },
  'outgoing-voter-campaigns': {
    part: 'membership',
    rule: 'voters-campaign',
    source: 'Raft §6',
    says: 'In a joint configuration, a node that is only among the old voters still starts elections.',
    reports: ['cowsql/raft#150, 2024'],
    needs: ['joint'],
    async run(harness) {
      await replicateConfiguration(harness, { voters: ['n2', 'n3', 'n4'], outgoing: fiveVoters });
      harness.stopLeader();
      await must.sendRpc(harness, 'an election, because there is no leader', isCampaign);
    },
  },
  'joint-configuration-left': {
    part: 'membership',
    rule: 'joint-ends',
    says: 'A leader that is elected in a committed joint configuration completes the membership change.',
    reports: ['etcd-io/etcd#12136, 2020'],
    needs: ['joint'],
    async run(harness) {
      await replicateConfiguration(harness, joint);
      await harness.electNode();
      // A leader without a no-op entry may wait until it has committed a write in its term.
      void harness.client.write('y', 'one');
      const leavesJoint = (call: Call): boolean =>
        configurationsIn(call).some(({ configuration }) => (configuration?.joint ?? null) === null);
      await must.sendRpc(harness, 'a configuration with only the new voters', leavesJoint, {
        since: 0,
        proves: 'joint-ends',
      });
    },
  },
  'several-voters-change-jointly': {
    part: 'membership',
    rule: 'quorums-intersect',
    says: 'A leader changes several voters at once only through a joint configuration.',
    needs: ['joint'],
    async run(harness) {
      const term = await harness.electNodeAndCommit();
      await changeMembers(harness, harness.settings.electionMs[1], fiveVoters.slice(0, 3), ['n4', 'n5']);
      requireChange(harness, term);
    },
  },
});

/**
 * How long to wait for a removed leader to step down: the one second that the node contract allows, plus a
 * margin for its last heartbeats to arrive.
 */
const stepDownMs = 1_200;

/** A joint configuration that shrinks the cluster from five voters to three. */
const joint = { voters: fiveVoters.slice(0, 3), outgoing: fiveVoters };

/**
 * Lets the node campaign in a joint configuration, with votes from only the peers in `voters`. The harness
 * reports a violation if the node becomes leader.
 */
async function jointElection(harness: Harness, voters: readonly NodeId[]): Promise<void> {
  await replicateConfiguration(harness, joint);
  await startCampaign(harness, 0, voters);
  await harness.time.wait(harness.settings.electionMs[0]);
}

/**
 * Checks that a write needs both majorities of a joint configuration, which changes five old voters to the
 * new `voters`. Only the peers in `holders` receive the write. Together with the node, these peers are a
 * majority of the old voters but not of the new voters. So the node must not acknowledge the write.
 */
async function jointCommit(harness: Harness, voters: NodeId[], holders: readonly NodeId[]): Promise<void> {
  await replicateConfiguration(harness, { voters, outgoing: fiveVoters });
  harness.peers.deliveryFilter = onlyAppendsTo(...holders);
  await harness.electNode();
  const why = `although only n1, ${holders.join(' and ')} had its entry (the new voters are ${voters.join(', ')})`;
  await must.notAcknowledgeYet(harness, 'x', 'one', why);
}
