/** How a follower handles InstallSnapshot (Raft §7, figure 13). */
import { isAppend, isCampaign, isVoteRequest } from '../harness/calls.ts';
import { allLost } from '../harness/delivery.ts';
import { cutAt, lostInRestart, probeLogEnd, requireEntry } from '../harness/log-end.ts';
import { fourVoters } from '../harness/members.ts';
import { clearLog, waitForRepair, waitOutLeader, restartWithoutLeader } from '../harness/actions.ts';
import { requestVote, getVote } from '../harness/request-vote.ts';
import * as must from '../harness/must.ts';
import { violation, noEvidence } from '../harness/outcome.ts';
import { requiringFeatures, type CaseDefinitions } from '../harness/test-case.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import type { Harness } from '../harness/harness.ts';
import {
  deliverSnapshot,
  install,
  installAfter,
  leadFromSnapshot,
  learnedSnapshot,
  mustAcceptNextEntry,
  mustHoldSnapshot,
  sendChunk,
  sendSnapshot,
} from '../harness/send-snapshot.ts';

/** Elects n2 in a new term, with the snapshot that `before` has sent. */
function leadAgain(harness: Harness, before: FakeLeader): FakeLeader {
  const leader = harness.lead('n2', before.log);
  leader.resendSnapshot = () => sendChunk(harness, leader, { lastIncludedTerm: before.log.base.term });
  return leader;
}

/** Starts a leader whose log leads to the same state as the snapshot, because the node may restore either. */
function leadWithLogOfSnapshot(harness: Harness): FakeLeader {
  const { call, holds } = learnedSnapshot(harness);
  const leader = harness
    .lead('n2')
    .write('y', 'four')
    .write('x', holds.get('x') ?? 'one');
  const more = call.lastIncludedIndex - leader.lastIndex;
  return leader.write('y', ...Array.from({ length: more }, () => 'four'));
}

export const snapshots: CaseDefinitions = requiringFeatures(['snapshot'], {
  'log-goes-on-after-snapshot': {
    part: 'snapshots',
    rule: 'installs-news',
    says: 'After installing a snapshot, a follower accepts the entry that follows it.',
    reports: ['jgroups-extras/jgroups-raft#103, 2022', 'camunda/camunda#10202, 2022'],
    async run(harness) {
      await mustAcceptNextEntry(await install(harness), 'after installing the snapshot that precedes it');
    },
  },
  'entry-right-behind-snapshot': {
    part: 'snapshots',
    rule: 'applied-in-order',
    source: 'Raft §7',
    says: 'An entry that arrives immediately after a snapshot is applied on top of that snapshot.',
    async run(harness) {
      const leader = leadFromSnapshot(harness);
      const end = leader.lastIndex;
      const installed = sendSnapshot(harness, leader);
      leader.write('x', 'three');
      void leader.send(end, leader.lastIndex, leader.lastIndex);
      await installed;
      leader.resendSnapshot = () => sendSnapshot(harness, leader);
      await leader.replicateCommitted();
      await harness.electNodeAndCommit('z', 'one');
      await must.readValue(harness, 'x', 'three', 'the write that follows the snapshot');
    },
  },
  'snapshot-brings-state': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft §7, figure 13',
    says: 'Installing a snapshot replaces the entire state of the state machine.',
    reports: ['jgroups-extras/jgroups-raft#301, 2024'],
    async run(harness) {
      const old = await harness.lead('n3').write('x', 'three').commit();
      await installAfter(harness, old);
      await mustHoldSnapshot(harness);
    },
  },
  'entries-before-snapshot-stay-away': {
    part: 'snapshots',
    rule: 'log-matching',
    source: 'Raft, figure 13',
    says: 'After a snapshot has replaced a node’s conflicting entries, the node never sends those entries to other nodes.',
    reports: ['databendlabs/openraft#753, 2023'],
    async run(harness) {
      const { lastIncludedIndex } = learnedSnapshot(harness).call;
      const old = harness.lead('n3');
      const replaced = Array.from({ length: lastIncludedIndex - old.lastIndex }, () => 'three');
      await old.write('x', ...replaced).replicate();
      const { lastIndex } = await installAfter(harness, old);
      const laggingLog = clearLog(harness, 'n5');
      const since = harness.peers.received.length;
      const leading = harness.electNode();
      // Avoid an unhandled rejection: a faulty node that kept the replaced entries may never be elected.
      leading.catch(() => undefined);
      const call = await harness.peers.waitForRpc('n1 requests votes', isVoteRequest, { since });
      if (call.type === 'RequestVote' && call.lastLogTerm === old.term)
        throw violation(
          { sent: call },
          'a log that ends with the last entry of the snapshot',
          `n1 requested votes with lastLogTerm ${old.term}, although the snapshot replaced the entries of that term`,
          { filedUnder: 'installs-news', proves: 'installs-news' },
        );
      await leading;
      await waitForRepair(
        harness,
        'n5 catches up with the log',
        () => laggingLog.last.index >= lastIndex,
        'snapshot-sent',
      );
      const sent = harness.peers
        .rpcsSince(since)
        .find((rpc) => isAppend(rpc) && rpc.entries.some(({ term }) => term === old.term));
      if (sent !== undefined)
        throw violation(
          { sent },
          'the snapshot, or the entries that it covers',
          `n1 sent n5 entries from term ${old.term}, which were never committed`,
        );
    },
  },
  'snapshot-brings-sessions': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'thesis §6.3',
    says: 'Installing a snapshot restores the client sessions, so duplicates are still detected.',
    needs: ['idempotency'],
    async run(harness) {
      await install(harness);
      await harness.electNodeAndCommit('x', 'two');
      await harness.commit('x', 'once', 'c1/1');
      await must.readValue(harness, 'x', 'two', 'because request c1/1 had taken effect before the snapshot', {
        retried: 'once',
      });
    },
  },
  'snapshot-leaves-the-term': {
    part: 'snapshots',
    rule: 'terms-grow',
    source: 'Raft §5.1, §7',
    says: 'Installing a snapshot does not set currentTerm back to lastIncludedTerm.',
    reports: ['jgroups-extras/jgroups-raft#23, 2015'],
    async run(harness) {
      const leader = leadFromSnapshot(harness);
      await sendSnapshot(harness, leader, 1);
      // Stop the heartbeats, because they would restore the node's term and hide the bug.
      harness.stopLeader();
      const installing = sendSnapshot(harness, leader);
      await harness.time.within(installing, harness.settings.electionMs[0]);
      await requestVote(harness, 'n3', leader.term - 1, leader.log.last);
      if ((await installing) === undefined) throw noEvidence('n1 did not respond to the snapshot');
    },
  },
  'snapshot-counts-for-votes': {
    part: 'snapshots',
    rule: 'votes-for-newer-logs',
    source: 'Raft §5.4.1, §7',
    says: 'A voter whose log is fully compacted compares candidates’ logs with the last entry of its snapshot.',
    reports: ['eBay/NuRaft#668, 2026'],
    async run(harness) {
      const leader = await install(harness);
      const shorter = { ...leader.log.last, index: leader.lastIndex - 1 };
      await waitOutLeader(harness);
      const response = await requestVote(harness, 'n3', harness.peers.newTerm(), shorter);
      must.notVote(
        response,
        `whose log is missing entry ${leader.lastIndex}, the last entry of the voter’s snapshot`,
        { proves: 'votes-for-newer-logs' },
      );
      await getVote(harness, 'n4', leader.log.last);
    },
  },
  'snapshot-told-in-elections': {
    part: 'snapshots',
    rule: 'tells-its-log',
    source: 'Raft §5.4.1, §7',
    says: 'A candidate whose log is fully compacted sends its snapshot’s last index and term in RequestVote.',
    reports: ['RedisLabs/raft#14, 2021'],
    async run(harness) {
      const { last } = (await install(harness)).log;
      harness.stopLeader();
      harness.peers.deliveryFilter = allLost;
      const call = await harness.peers.waitForRpc('n1 requests votes', isCampaign);
      must.reportLogEnd(call, last, 'like its snapshot');
    },
  },
  'entries-behind-snapshot-stay': {
    part: 'snapshots',
    rule: 'truncates-conflicts-only',
    source: 'Raft, figure 13',
    says: 'If a snapshot covers a prefix of the follower’s log, the follower keeps the entries after it.',
    reports: ['etcd-io/etcd#1763, 2014', 'camunda/camunda#6092, 2021'],
    async run(harness) {
      const leader = await leadWithLogOfSnapshot(harness).write('y', 'four', 'four').replicate();
      await sendChunk(harness, leader, { lastIncludedTerm: leader.term });
      await must.retainEntry(
        harness,
        leader.log.last,
        'after it received a snapshot of a prefix of its log',
        cutAt(learnedSnapshot(harness).call.lastIncludedIndex, 'installs-news'),
      );
    },
  },
  'entries-behind-snapshot-applied': {
    part: 'snapshots',
    rule: 'truncates-conflicts-only',
    source: 'Raft, figure 13',
    says: 'The entries that a follower keeps after a snapshot stay at their indexes, and are applied once they are committed.',
    async run(harness) {
      const leader = await leadWithLogOfSnapshot(harness).write('x', 'three', 'four').replicate();
      await sendChunk(harness, leader, { lastIncludedTerm: leader.term });
      await must.reportLogOf(harness, leader, 'as before a snapshot of a prefix of it');
      await harness.electNodeAndCommit('z', 'one');
      await must.readValue(harness, 'x', 'four', 'the last write behind the snapshot');
    },
  },
  'snapshot-survives-restart': {
    part: 'snapshots',
    rule: 'snapshot-remembered',
    says: 'A follower persists a snapshot before it acknowledges it.',
    reports: ['CurvineIO/curvine#1551, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      const leader = await install(harness);
      await restartWithoutLeader(harness);
      await must.retainEntry(
        harness,
        leader.log.last,
        'after a restart',
        lostInRestart('snapshot-remembered'),
      );
      await mustAcceptNextEntry(leadAgain(harness, leader), 'after a restart');
    },
  },
  'installed-state-survives-restart': {
    part: 'snapshots',
    rule: 'snapshot-remembered',
    says: 'A restart restores the state from an installed snapshot, and the node is fully operational.',
    reports: ['CurvineIO/curvine#1551, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      const leader = await install(harness);
      await restartWithoutLeader(harness);
      await must.retainEntry(
        harness,
        leader.log.last,
        'after a restart',
        lostInRestart('snapshot-remembered'),
      );
      const next = harness.lead('n3', leader.log);
      next.markMatched(next.lastIndex);
      await next.replicateCommitted();
      await mustHoldSnapshot(harness);
      await must.remainOperational(harness, 'after it installed a snapshot and restarted');
    },
  },
  'late-snapshot-changes-nothing': {
    part: 'snapshots',
    rule: 'installs-news',
    says: 'A delayed snapshot that is older than the installed one does not roll back the log.',
    reports: ['lerna-stack/akka-entity-replication#133, 2022'],
    async run(harness) {
      const leader = await install(harness);
      const { lastIndex } = leader;
      await sendChunk(harness, leader, { lastIncludedIndex: lastIndex - 2 });
      await must.retainEntry(
        harness,
        leader.log.last,
        `after a delayed snapshot up to index ${lastIndex - 2}`,
        cutAt(lastIndex - 2, 'installs-news'),
      );
      await mustHoldSnapshot(harness);
    },
  },
  'old-snapshot-changes-nothing': {
    part: 'snapshots',
    rule: 'installs-news',
    says: 'A snapshot that is older than the applied state changes neither the log nor the state.',
    reports: ['databendlabs/openraft#543, 2022'],
    async run(harness) {
      const leader = await install(harness);
      await leader.write('x', 'three', 'four').commit();
      await sendSnapshot(harness, leader);
      await must.retainEntry(
        harness,
        leader.log.last,
        'after it received an old snapshot again',
        cutAt(leader.log.base.index, 'installs-news'),
      );
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', 'four', 'which was committed after the snapshot');
    },
  },
  'other-history-discarded': {
    part: 'snapshots',
    rule: 'installs-news',
    source: 'Raft, figure 13',
    says: 'If a follower’s log conflicts with the last entry of a received snapshot, the follower discards its entire log.',
    reports: ['hashicorp/raft#704, 2026'],
    async run(harness) {
      const { lastIncludedIndex } = learnedSnapshot(harness).call;
      const old = harness.lead('n3');
      const more = lastIncludedIndex - old.lastIndex + 2;
      await old.write('y', ...Array.from({ length: more }, () => 'four')).replicate();
      const leader = await installAfter(harness, old);
      // Look at the log first, because the leader's next entry would overwrite entries that the node has kept.
      harness.stopLeader();
      const sent = await probeLogEnd(harness);
      if (sent.lastLogTerm === old.term && sent.lastLogIndex > lastIncludedIndex)
        throw violation(
          { sent },
          `a log that ends with the snapshot, at entry ${lastIncludedIndex} (term ${leader.log.last.term})`,
          `n1 kept entries ${lastIncludedIndex + 1}–${sent.lastLogIndex}, although its entry ${lastIncludedIndex} (term ${old.term}) conflicts with the snapshot`,
          { proves: 'installs-news' },
        );
      requireEntry(sent, leader.log.last, 'after a snapshot replaced its conflicting log');
      await mustAcceptNextEntry(leadAgain(harness, leader), 'after a snapshot replaced its conflicting log');
      await harness.electNodeAndCommit('z', 'one');
      const why = 'as in the snapshot, which replaced entries that were never committed';
      await must.readValue(harness, 'y', learnedSnapshot(harness).holds.get('y') ?? null, why);
    },
  },
  'snapshot-of-old-leader-refused': {
    part: 'snapshots',
    rule: 'earlier-terms-ignored',
    source: 'Raft, figure 13',
    says: 'A follower rejects InstallSnapshot from the leader of an earlier term.',
    async run(harness) {
      const old = leadFromSnapshot(harness);
      old.stop();
      const leader = await harness.lead('n3').write('x', 'one').replicate();
      await sendSnapshot(harness, old);
      harness.stopLeader();
      const why = `as sent by n3, and not as in a snapshot from the old term ${old.term}`;
      must.reportLogEnd(await probeLogEnd(harness), leader.log.last, why);
      await mustAcceptNextEntry(
        harness.lead('n3', leader.log),
        `after a snapshot from the old term ${old.term}`,
      );
    },
  },
  'snapshot-brings-configuration': {
    part: 'membership',
    rule: 'snapshots-are-whole',
    source: 'Raft §7, figure 13',
    says: 'A node that installs a snapshot also adopts the cluster configuration stored in the snapshot.',
    reports: ['apache/ratis#253, 2020', 'async-raft/async-raft#133, 2021'],
    needs: ['membership'],
    async run(harness) {
      const leader = leadFromSnapshot(harness);
      const configuration = { index: leader.lastIndex - 1, voters: fourVoters, learners: ['n5'] };
      await deliverSnapshot(harness, leader, () => sendChunk(harness, leader, { configuration }));
      await leader.replicateCommitted();
      await must.reportVoters(harness, fourVoters, 'as in the snapshot');
    },
  },
  'snapshot-makes-a-learner': {
    part: 'membership',
    rule: 'installs-news',
    source: 'Raft §7, thesis §4.2.1',
    says: 'A voter installs a snapshot even if the snapshot’s configuration demotes it to a learner.',
    reports: ['etcd-io/etcd#10864, 2019'],
    needs: ['membership'],
    async run(harness) {
      const leader = leadFromSnapshot(harness);
      const voters = [...harness.peers.voters];
      const configuration = { index: leader.lastIndex - 1, voters, learners: ['n1'] };
      const delivering = deliverSnapshot(harness, leader, () =>
        sendChunk(harness, leader, { configuration }),
      );
      await must.eventually(delivering, 'an acknowledgement of the snapshot', 'n1 sent none');
      await mustAcceptNextEntry(leader, 'after a snapshot in which it is a learner');
    },
  },
  'snapshot-replaces-configuration': {
    part: 'membership',
    rule: 'snapshots-are-whole',
    source: 'Raft §7, thesis §4.1',
    says: 'A node discards an uncommitted configuration when a snapshot replaces its entry.',
    reports: ['databendlabs/openraft#1808, 2026'],
    needs: ['membership'],
    async run(harness) {
      const old = harness.lead('n3');
      await old.append({ term: old.term, configuration: { voters: fourVoters, learners: [] } }).replicate();
      await installAfter(harness, old);
      await must.reportVoters(harness, harness.voters, 'as in the snapshot');
    },
  },
});
