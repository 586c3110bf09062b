/** How a follower handles AppendEntries (Raft §5.3, figure 2). */
import { lastIndexIn, isAppend } from '../harness/calls.ts';
import { largeValue } from '../harness/commands.ts';
import { allDelivered, lostTo } from '../harness/delivery.ts';
import {
  startCampaign,
  clearLog,
  followLeader,
  getVote,
  prematureResponse,
  restartWithoutLeader,
} from '../harness/actions.ts';
import * as must from '../harness/must.ts';
import { violation, noEvidence } from '../harness/outcome.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import type { FakeLog } from '../harness/fake-log.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { wasSent } from '../harness/client.ts';
import type { Harness } from '../harness/harness.ts';

/** Returns the last index of the initial entries, which all logs share. */
const sharedPrefixEnd = (harness: Harness): number => harness.commands.first.length;

export const appends: CaseDefinitions = {
  'old-leader-refused': {
    rule: 'earlier-terms-ignored',
    says: 'A follower rejects AppendEntries from the leader of an earlier term.',
    reports: ['akiradeveloper/sorock#485, 2025'],
    async run(harness) {
      const old = await followLeader(harness, 'one');
      const next = await harness.lead('n3').replicate();
      old.write('x', 'two');
      must.refuse(
        await old.send(old.lastIndex - 1),
        `entries from the leader of term ${old.term}, although it is in term ${next.term}`,
      );
    },
  },
  'gap-refused': {
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2',
    says: 'A follower rejects AppendEntries if its log has no entry at prevLogIndex.',
    reports: ['ktoso/akka-raft#32, 2015'],
    async run(harness) {
      const leader = await followLeader(harness, 'one');
      leader.write('x', 'two', 'three');
      must.refuse(
        await leader.send(leader.lastIndex - 1),
        `entry ${leader.lastIndex}, although it is missing entry ${leader.lastIndex - 1}`,
      );
      await leader.replicate();
    },
  },
  'appends-behind-lost-one-refused': {
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2, thesis §10.2.2',
    says: 'If one of several pipelined AppendEntries is lost, the follower rejects all that follow it.',
    async run(harness) {
      const leader = await followLeader(harness, 'one');
      const lost = leader.lastIndex + 1;
      leader.write('x', 'two', 'three', 'four', 'one');
      const pipelined = [lost, lost + 1, lost + 2].map((previous) =>
        prematureResponse(harness, leader.send(previous, previous + 1)),
      );
      for (const response of await Promise.all(pipelined))
        must.refuse(response, `an entry after entry ${lost}, which it is missing`);
      await leader.replicate();
    },
  },
  'other-term-before-refused': {
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2',
    says: 'A follower rejects AppendEntries if the term of its entry at prevLogIndex differs from prevLogTerm.',
    reports: ['cloud-software-foundation/c5#43, 2014'],
    async run(harness) {
      const old = await followLeader(harness, 'one', 'two');
      const next = harness.lead('n3').write('x', 'three', 'four', 'one');
      // Test a mismatch both at the last entry of the node's log and at an earlier entry.
      for (const before of [old.lastIndex, old.lastIndex - 1])
        must.refuse(
          await next.send(before),
          `entries with prevLogIndex ${before} and prevLogTerm ${next.term}, although its entry ${before} has term ${old.term}`,
        );
      await next.replicate();
    },
  },
  'conflict-replaced': {
    rule: 'log-matching',
    source: 'Raft, figure 2',
    says: 'A follower deletes an entry that conflicts with the leader’s, and all entries after it.',
    reports: ['cockroachdb/cockroach#36360, 2019', 'cockroachdb/cockroach#63302, 2021'],
    async run(harness) {
      await followLeader(harness, 'one', 'two', 'three');
      const next = await harness.lead('n3').write('y', 'one').replicate();
      await mustHaveLog(harness, next, 'as sent by n3');
    },
  },
  'entries-before-conflict-stay': {
    rule: 'truncates-conflicts-only',
    says: 'A follower keeps the entries that precede a conflicting entry.',
    reports: ['vesoft-inc/nebula#2483, 2021'],
    async run(harness) {
      const old = await followLeader(harness, 'one', 'two', 'three');
      const shared = old.lastIndex - 1;
      const next = harness.lead('n3', old.log.copy(shared));
      next.markMatched(shared);
      await next.write('y', 'one').replicate();
    },
  },
  'late-append-deletes-nothing': {
    rule: 'truncates-conflicts-only',
    says: 'A delayed AppendEntries that matches a prefix of the log does not truncate the entries after it.',
    reports: ['hashicorp/raft#113, 2016', 'willemt/raft#37, 2017', 'vesoft-inc/nebula#5905, 2024'],
    async run(harness) {
      const leader = await followLeader(harness, 'one', 'two', 'three');
      const first = sharedPrefixEnd(harness);
      await leader.sendExpectingSuccess(first, first + 1);
      await must.retainEntry(leader, 'after a duplicate AppendEntries with its first entry');
    },
  },
  'repeated-entries-appended-once': {
    rule: 'log-matching',
    source: 'Raft, figure 2',
    says: 'A follower does not append entries that are already in its log.',
    reports: ['mgodave/barge#74, 2014'],
    async run(harness) {
      const leader = await followLeader(harness, 'one', 'two');
      await leader.send(sharedPrefixEnd(harness));
      await leader.send(sharedPrefixEnd(harness));
      await mustHaveLog(harness, leader, 'after it received the same entries three times');
    },
  },
  'commits-known-entries-only': {
    rule: 'follower-commit',
    says: 'A follower never advances commitIndex past the last entry that it knows to match the leader’s log.',
    reports: ['atomix/copycat#265, 2017', 'scylladb/scylladb#9965, 2022', 'rabbitmq/ra#508, 2025'],
    async run(harness) {
      await followLeader(harness, 'one', 'two');
      const next = harness.lead('n3').write('y', 'one', 'two');
      // Send a heartbeat whose leaderCommit covers the entries of n3. A majority has those entries, but the
      // node still has the conflicting entries of n2 at the same indexes.
      await next.send(sharedPrefixEnd(harness), sharedPrefixEnd(harness), next.lastIndex);
      if (
        !(await harness.time.succeeds(
          async () => (await next.send(sharedPrefixEnd(harness)))?.success === true,
        ))
      )
        throw violation(
          'the entries of n3 to replace its own uncommitted entries',
          `n1 rejected them after it received leaderCommit ${next.lastIndex}`,
        );
      await next.replicateCommitted();
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', null, 'because no write to x was ever committed');
    },
    // Avoid log compaction. In `sendsCommitBeyondEntries`, the node must bring a lagging follower up to date
    // with entries, not with a snapshot.
    cluster: { snapshotEntries: 1_000 },
    doesHarm: sendsCommitBeyondEntries,
  },
  'applied-in-order': {
    rule: 'applied-in-order',
    source: 'Raft §5.3',
    says: 'A node applies every committed entry, in log order.',
    reports: ['MartinKalema/horizontal-scaling-convex#144, 2026'],
    async run(harness) {
      await harness.lead('n2').write('x', 'one', 'two', 'three').write('y', 'one').commit();
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', 'three', 'the last of three committed writes');
    },
  },
  'state-survives-restart': {
    rule: 'applied-in-order',
    says: 'After a restart, a node applies its committed entries again.',
    reports: ['MartinKalema/horizontal-scaling-convex#145, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      const leader = await followLeader(harness, 'one', 'two');
      await leader.replicateCommitted();
      // Some nodes persist their commit index only together with a new entry.
      await leader.write('y', 'one').replicateCommitted();
      await harness.time.wait(2 * harness.heartbeatMs);
      await restartWithoutLeader(harness);
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', 'two', 'which was committed before the restart');
    },
  },
  'log-survives-restart': {
    rule: 'log-remembered',
    says: 'A follower persists entries before it acknowledges them.',
    reports: ['robustmq/robustmq#2039, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      const leader = await followLeader(harness, 'one', 'two', 'three');
      await restartWithoutLeader(harness);
      const next = harness.lead('n2', leader.log);
      await must.retainEntry(next, 'after a restart');
    },
  },
  'long-log-survives-restart': {
    rule: 'log-remembered',
    source: 'Raft, figure 2',
    says: 'A restart restores the state from the whole log, even a long log with large values.',
    reports: ['apache/iotdb#3930, 2021'],
    cluster: { powerCuts: true, snapshotEntries: 1_000 },
    async run(harness) {
      // The log indexes have one, two and three digits, which exposes a node that sorts them as text.
      const values = Array.from({ length: 123 }, (_, at) => ['one', 'two', 'three', 'four'][at % 4] ?? '');
      const leader = harness.lead('n2').write('x', largeValue, ...values);
      await leader.commit();
      await restartWithoutLeader(harness);
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', values.at(-1) ?? null, 'the last of 124 committed writes');
    },
  },
  'replaced-entries-stay-away': {
    rule: 'log-remembered',
    says: 'An entry that was overwritten does not reappear after a restart.',
    reports: ['etcd-io/etcd#22442, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      await followLeader(harness, 'one', 'two', 'three');
      const next = await harness.lead('n3').write('y', 'one').replicate();
      await restartWithoutLeader(harness);
      await mustHaveLog(harness, next, 'after a restart');
    },
  },
  'acknowledges-what-came': {
    rule: 'acknowledges-the-leaders',
    says: 'A follower acknowledges its log only up to the last entry in the AppendEntries request, even if its log is longer.',
    reports: ['apache/ratis#1519, 2026'],
    async run(harness) {
      await followLeader(harness, 'one', 'two', 'three');
      const next = harness.lead('n3');
      const { matchIndex = 0 } = await next.sendExpectingSuccess(sharedPrefixEnd(harness));
      if (matchIndex > next.lastIndex)
        throw violation(
          `an acknowledgement up to index ${next.lastIndex}, the end of the log of n3`,
          `n1 acknowledged up to index ${matchIndex}, including entries from the previous leader n2`,
        );
    },
  },
  'follower-appends-nothing-itself': {
    rule: 'log-matching',
    says: 'A follower does not append a client’s command itself; it appends only entries from the leader.',
    async run(harness) {
      const leader = await followLeader(harness, 'one');
      const outcome = await harness.time.within(harness.client.write('x', 'two'), 3 * harness.heartbeatMs);
      const { lastLogIndex } = await startCampaign(harness, leader.term);
      if (lastLogIndex !== leader.lastIndex)
        throw violation(
          `a log that ends at ${leader.lastIndex}, as sent by its leader`,
          `the log of n1 ended at ${lastLogIndex} after a client sent it a write`,
        );
      if (!wasSent(outcome)) throw noEvidence('n1 does not accept client connections as a follower');
    },
  },
  'candidate-tells-its-log': {
    rule: 'tells-its-log',
    says: 'RequestVote carries the index and term of the candidate’s last log entry.',
    reports: ['microsoft/CCF#519, 2019'],
    async run(harness) {
      // The node first gets a longer log, which the next leader truncates.
      await followLeader(harness, 'one', 'two', 'three');
      const leader = await harness.lead('n3').write('y', 'one').replicate();
      must.reportLogEnd(await startCampaign(harness, leader.term), leader.log.last, 'as sent by n3');
    },
  },
  'follower-log-decides-vote': {
    rule: 'votes-for-newer-logs',
    says: 'A voter with uncommitted entries votes for a candidate whose log ends with the same entries.',
    reports: ['microsoft/CCF#1641, 2020'],
    async run(harness) {
      await followLeader(harness, 'one');
      await getVote(harness, 'n3');
    },
  },
};

/**
 * n5 misses `missedEntries` entries, more than most libraries send in one AppendEntries. Of these entries,
 * `largeEntries` are so large that only a few fit into one message.
 */
const [missedEntries, largeEntries] = [200, 24];
/**
 * The limit on concurrent writes. With more, some leaders become so overloaded that they lose their lease.
 */
const concurrentWrites = 8;

/**
 * Returns whether the node, as leader, ever sends an AppendEntries whose leaderCommit is beyond the request's
 * last entry. A faulty follower adopts leaderCommit blindly, but only such a request makes it commit a stale
 * entry. So if this implementation never sends one, the follower's bug is harmless.
 */
async function sendsCommitBeyondEntries(harness: Harness): Promise<boolean> {
  await harness.electNodeAndCommit();
  harness.peers.deliveryFilter = lostTo('n5');
  const values = Array.from({ length: missedEntries }, (_, at) => (at < largeEntries ? largeValue : 'one'));
  for (let at = 0; at < values.length; at += concurrentWrites)
    await Promise.all(
      values.slice(at, at + concurrentWrites).map((value) => harness.client.write('x', value)),
    );
  const { index } = harness.peers.latestLog.last;
  harness.peers.deliveryFilter = allDelivered;
  await harness.time.until('n5 catches up with the log', () => harness.peers.has('n5', index));
  return harness.peers.received.some(({ call }) => isAppend(call) && call.leaderCommit > lastIndexIn(call));
}

/**
 * Checks that the node's log equals the leader's, by electing the node and letting it replicate to an empty
 * follower. Only the terms of the entries are compared.
 */
async function mustHaveLog(harness: Harness, leader: FakeLeader, why: string): Promise<void> {
  const laggingLog = clearLog(harness, 'n5');
  await harness.electNode();
  await harness.time.until(
    'n1 replicates its log to n5, whose log is empty',
    () => laggingLog.last.index >= leader.lastIndex,
    { requiredBy: () => 'goes-back-to-agreement' },
  );
  const termsIn = (log: FakeLog): number[] => log.since(1).map(({ term }) => term);
  const terms = termsIn(laggingLog).slice(0, leader.lastIndex);
  const rewritten = terms.findIndex((term) => term > leader.term);
  if (rewritten >= 0)
    throw violation(
      `entry ${rewritten + 1} with its original term`,
      `n1 sent it with its own term ${terms[rewritten]}`,
      'entries-keep-term',
    );
  const next = laggingLog.termAt(leader.lastIndex + 1);
  const expected = termsIn(leader.log);
  const isLonger = next !== undefined && next <= leader.term;
  if (String(terms) === String(expected) && !isLonger) return;
  throw violation(
    `a log whose entries have the terms ${expected.join(', ')}, ${why}`,
    `the entries of n1 have the terms ${[...terms, ...(isLonger ? [next] : [])].join(', ')}`,
  );
}
