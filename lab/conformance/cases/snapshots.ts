/** Snapshots that the node is sent (Raft §7, figure 13). */
import { isCampaign, isVoteRequest } from '../harness/calls.ts';
import { allLost } from '../harness/delivery.ts';
import { four } from '../harness/members.ts';
import { requestVote, emptyLog, forgetLeader, getVote } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence } from '../harness/outcome.ts';
import { needing, type CaseDefinitions } from '../harness/test-case.ts';
import {
  install,
  installAfter,
  leadBehindSnapshot,
  learnedSnapshot,
  mustGoOn,
  mustHoldSnapshot,
  sendPiece,
  sendSnapshot,
} from '../harness/send-snapshot.ts';

export const snapshots: CaseDefinitions = needing(['snapshot'], {
  'log-goes-on-after-snapshot': {
    rule: 'installs-news',
    says: 'After a snapshot the log goes on with the next entry.',
    reports: ['jgroups-extras/jgroups-raft#103, 2022', 'camunda/camunda#10202, 2022'],
    async ask(harness) {
      await mustGoOn(await install(harness), 'after it took the snapshot before it');
    },
  },
  'entry-right-behind-snapshot': {
    rule: 'applied-in-order',
    source: 'Raft §7',
    says: 'An entry that comes right behind a snapshot is applied after it.',
    async ask(harness) {
      const leader = leadBehindSnapshot(harness);
      const end = leader.lastIndex;
      const installed = sendSnapshot(harness, leader);
      leader.write('x', 'three');
      void leader.send(end, leader.lastIndex, leader.lastIndex);
      await installed;
      leader.knows(end);
      await leader.replicateCommitted();
      await harness.letLeadAndCommit('z', 'one');
      await must.hold(harness, 'x', 'three', 'the write behind the snapshot');
    },
  },
  'snapshot-brings-state': {
    rule: 'snapshots-are-whole',
    source: 'Raft §7, figure 13',
    says: 'A snapshot replaces the whole state of the node that installs it.',
    reports: ['jgroups-extras/jgroups-raft#301, 2024'],
    async ask(harness) {
      const old = await harness.lead('n3').write('x', 'three').commit();
      await installAfter(harness, old);
      await mustHoldSnapshot(harness);
    },
  },
  'entries-before-snapshot-stay-away': {
    rule: 'log-matching',
    source: 'Raft, figure 13',
    says: 'Entries that a snapshot of another history has replaced are sent to nobody.',
    reports: ['databendlabs/openraft#753, 2023'],
    async ask(harness) {
      const { lastIncludedIndex } = learnedSnapshot(harness).call;
      const old = harness.lead('n3');
      const replaced = Array.from({ length: lastIncludedIndex - old.lastIndex }, () => 'three');
      await old.write('x', ...replaced).replicate();
      const { lastIndex } = await installAfter(harness, old);
      const slow = emptyLog(harness, 'n5');
      const since = harness.peers.heard.length;
      const leading = harness.letLead();
      // With the replaced entries in its log it may never be elected.
      leading.catch(() => undefined);
      const call = await harness.peers.hear('n1 asks for votes', isVoteRequest, { since });
      if (call.type === 'RequestVote' && call.lastLogTerm === old.term)
        throw new RuleBreach(
          'a log that ends as the snapshot does',
          `n1 asks for votes with entries of term ${old.term}, which the snapshot has replaced`,
          'installs-news',
        );
      await leading;
      await harness.time.until('n5 has the log of its leader', () => slow.last.index >= lastIndex);
      if (slow.since(1).some(({ term }) => term === old.term))
        throw new RuleBreach(
          'the snapshot, or the entries that it stands for',
          `n1 sends n5 entries of term ${old.term}, which n3 had never committed`,
        );
    },
  },
  'snapshot-brings-sessions': {
    rule: 'snapshots-are-whole',
    source: 'thesis §6.3',
    says: 'A snapshot holds the answers that clients were given.',
    needs: ['idempotency'],
    async ask(harness) {
      await install(harness);
      await harness.letLeadAndCommit('x', 'two');
      await harness.commit('x', 'once', 'c1/1');
      await must.hold(harness, 'x', 'two', 'since the request c1/1 had taken effect before the snapshot');
    },
  },
  'snapshot-leaves-the-term': {
    rule: 'terms-grow',
    source: 'Raft §5.1, §7',
    says: 'The last entry of a snapshot says nothing about the term of the node.',
    reports: ['jgroups-extras/jgroups-raft#23, 2015'],
    async ask(harness) {
      const leader = leadBehindSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      // The leader's heartbeats would tell the node the term again.
      harness.leaveAlone();
      const installing = sendSnapshot(harness, leader);
      await harness.time.within(installing, harness.settings.electionMs[0]);
      await requestVote(harness, 'n3', leader.term - 1, leader.log.last);
      if ((await installing) === undefined) throw noEvidence('n1 did not respond to the snapshot');
    },
  },
  'snapshot-counts-for-votes': {
    rule: 'votes-for-newer-logs',
    source: 'Raft §5.4.1, §7',
    says: 'Entries count for a vote also if they are in a snapshot.',
    reports: ['eBay/NuRaft#668, 2026'],
    async ask(harness) {
      const leader = await install(harness);
      const shorter = { ...leader.log.last, index: leader.lastIndex - 1 };
      await forgetLeader(harness);
      const answer = await requestVote(harness, 'n3', harness.peers.newTerm(), shorter);
      must.notVote(answer, `whose log lacks entry ${leader.lastIndex}, the last of its snapshot`);
      await getVote(harness, 'n4', leader.log.last);
    },
  },
  'snapshot-told-in-elections': {
    rule: 'tells-its-log',
    source: 'Raft §5.4.1, §7',
    says: 'A candidate without an entry behind its snapshot names the last one that the snapshot holds.',
    reports: ['RedisLabs/raft#14, 2021'],
    async ask(harness) {
      const { last } = (await install(harness)).log;
      harness.leaveAlone();
      harness.peers.fate = allLost;
      const call = await harness.peers.hear('n1 asks for votes', isCampaign);
      must.tellLog(call, last, 'as the snapshot does');
    },
  },
  'entries-behind-snapshot-stay': {
    rule: 'truncates-conflicts-only',
    source: 'Raft, figure 13',
    says: 'A snapshot of the beginning of a log leaves the entries that follow it.',
    reports: ['etcd-io/etcd#1763, 2014', 'camunda/camunda#6092, 2021'],
    async ask(harness) {
      const { lastIncludedIndex } = learnedSnapshot(harness).call;
      const leader = harness.lead('n2');
      const more = lastIncludedIndex - leader.lastIndex + 2;
      await leader.write('y', ...Array.from({ length: more }, () => 'four')).replicate();
      await sendPiece(harness, leader, { lastIncludedTerm: leader.term });
      await must.stillHave(leader, 'after it was sent a snapshot');
    },
  },
  'snapshot-survives-restart': {
    rule: 'snapshot-remembered',
    says: 'An installed snapshot is on disk before it is acknowledged.',
    reports: ['CurvineIO/curvine#1551, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      const leader = await install(harness);
      await harness.restart();
      const next = harness.lead('n2', leader.log);
      await mustGoOn(next, 'after it was started again');
    },
  },
  'installed-state-survives-restart': {
    rule: 'snapshot-remembered',
    says: 'After a restart the state is that of the installed snapshot, and the node does all its work again.',
    reports: ['CurvineIO/curvine#1551, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      const leader = await install(harness);
      await harness.restart();
      const next = harness.lead('n3', leader.log);
      next.knows(next.lastIndex);
      await next.replicateCommitted();
      await mustHoldSnapshot(harness);
      await must.work(harness, 'after it has installed a snapshot and was started again');
    },
  },
  'late-snapshot-changes-nothing': {
    rule: 'installs-news',
    says: 'A snapshot that a newer one has overtaken does not take the log back.',
    reports: ['lerna-stack/akka-entity-replication#133, 2022'],
    async ask(harness) {
      const leader = await install(harness);
      const { lastIndex } = leader;
      await sendPiece(harness, leader, { lastIncludedIndex: lastIndex - 2 });
      const answer = await leader.send(lastIndex);
      if (answer?.success === false && answer.term === leader.term)
        throw new RuleBreach(
          `all ${lastIndex} entries, which the newer snapshot brought`,
          `n1 lacks entry ${lastIndex} after a snapshot up to ${lastIndex - 2} came late`,
        );
      await mustHoldSnapshot(harness);
    },
  },
  'old-snapshot-changes-nothing': {
    rule: 'installs-news',
    says: 'A snapshot that is older than the state changes nothing.',
    reports: ['databendlabs/openraft#543, 2022'],
    async ask(harness) {
      const leader = await install(harness);
      await leader.write('x', 'three', 'four').commit();
      await sendSnapshot(harness, leader);
      const answer = await leader.ask(leader.lastIndex);
      if (answer.success !== true)
        throw new RuleBreach(
          'all entries that it has acknowledged',
          `n1 lacks entry ${leader.lastIndex} after an older snapshot came again`,
        );
      await harness.letLeadAndCommit();
      await must.hold(harness, 'x', 'four', 'which was committed after the snapshot');
    },
  },
  'other-history-discarded': {
    rule: 'installs-news',
    source: 'Raft, figure 13',
    says: 'A snapshot replaces a log with another history.',
    reports: ['hashicorp/raft#704, 2026'],
    async ask(harness) {
      const { lastIncludedIndex } = learnedSnapshot(harness).call;
      const old = harness.lead('n3');
      const more = lastIncludedIndex - old.lastIndex + 2;
      await old.write('y', ...Array.from({ length: more }, () => 'four')).replicate();
      const leader = await installAfter(harness, old);
      await mustGoOn(leader, 'after it took a snapshot in the place of another history');
      await harness.letLeadAndCommit('z', 'one');
      const why = 'as in the snapshot, which replaced entries that were never committed';
      await must.hold(harness, 'y', learnedSnapshot(harness).holds.get('y') ?? null, why);
    },
  },
  'snapshot-of-old-leader-refused': {
    rule: 'earlier-terms-ignored',
    source: 'Raft, figure 13',
    says: 'A snapshot of a leader of an earlier term is refused.',
    async ask(harness) {
      const old = leadBehindSnapshot(harness);
      old.stop();
      const leader = await harness.lead('n3').write('x', 'one').replicate();
      await sendSnapshot(harness, old);
      await mustGoOn(leader, `after n2 sent a snapshot in term ${old.term}, which is over`);
    },
  },
  'snapshot-brings-configuration': {
    rule: 'snapshots-are-whole',
    source: 'Raft §7, figure 13',
    says: 'A snapshot brings the configuration that was in force at its end.',
    reports: ['apache/ratis#253, 2020', 'async-raft/async-raft#133, 2021'],
    needs: ['membership'],
    async ask(harness) {
      const leader = leadBehindSnapshot(harness);
      harness.judge.messages.votings = [{ voters: four, outgoing: [] }];
      const configuration = { index: leader.lastIndex - 1, voters: four, learners: ['n5'] };
      await sendPiece(harness, leader, { configuration });
      leader.knows(leader.lastIndex);
      await leader.replicateCommitted();
      await must.knowVoters(harness, four, 'as in the snapshot');
    },
  },
  'snapshot-makes-a-learner': {
    rule: 'installs-news',
    source: 'Raft §7, thesis §4.2.1',
    says: 'A voter takes a snapshot also if it is only a learner in that.',
    reports: ['etcd-io/etcd#10864, 2019'],
    needs: ['membership'],
    async ask(harness) {
      const leader = leadBehindSnapshot(harness);
      const voters = [...harness.peers.voters];
      harness.judge.messages.votings = [{ voters, outgoing: [] }];
      const configuration = { index: leader.lastIndex - 1, voters, learners: ['n1'] };
      await harness.time.repeated(() => sendPiece(harness, leader, { configuration }));
      await mustGoOn(leader, 'after a snapshot in which it is a learner');
    },
  },
  'snapshot-replaces-configuration': {
    rule: 'snapshots-are-whole',
    source: 'Raft §7, thesis §4.1',
    says: 'A configuration that was never committed ends when a snapshot takes the place of its entry.',
    reports: ['databendlabs/openraft#1808, 2026'],
    needs: ['membership'],
    async ask(harness) {
      const old = harness.lead('n3');
      harness.judge.messages.votings = [];
      await old.append({ term: old.term, configuration: { voters: four, learners: [] } }).replicate();
      await installAfter(harness, old);
      await must.knowVoters(harness, harness.voters, 'as in the snapshot');
    },
  },
});
