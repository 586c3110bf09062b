/** How a follower handles AppendEntries (Raft §5.3, figure 2). The monitor checks every acknowledgement. */
import type { AppendEntries } from '../../formats/history/rpc.ts';
import { isAppend } from '../harness/calls.ts';
import { sendsCommitBeyondEntries } from '../harness/habits.ts';
import { largeValue } from '../harness/commands.ts';
import {
  startCampaign,
  clearLog,
  followLeader,
  prematureResponse,
  restartWithoutLeader,
  waitForRepair,
} from '../harness/actions.ts';
import { getVote } from '../harness/request-vote.ts';
import { cutAt, lostInRestart } from '../harness/log-end.ts';
import * as must from '../harness/must.ts';
import { advice, violation, noEvidence } from '../harness/outcome.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import { entriesShownBy } from '../../check/invariants/messages/rpc-facts.ts';
import { isGrant } from '../harness/witness.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { wasSent } from '../harness/client.ts';
import type { Harness } from '../harness/harness.ts';

/** Returns the last index of the initial entries, which all logs share. */
const sharedPrefixEnd = (harness: Harness): number => harness.commands.first.length;

export const appends: CaseDefinitions = {
  'old-leader-refused': {
    part: 'replication',
    rule: 'earlier-terms-ignored',
    says: 'A follower rejects AppendEntries from the leader of an earlier term.',
    reports: ['akiradeveloper/sorock#485, 2025'],
    async run(harness) {
      const old = await followLeader(harness, 'one');
      await harness.lead('n3').replicate();
      old.write('x', 'two');
      await old.send(old.lastIndex - 1);
    },
  },
  'gap-refused': {
    part: 'replication',
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2',
    says: 'A follower rejects AppendEntries if its log has no entry at prevLogIndex.',
    reports: ['ktoso/akka-raft#32, 2015'],
    async run(harness) {
      const leader = await followLeader(harness, 'one');
      leader.write('x', 'two', 'three');
      await leader.send(leader.lastIndex - 1);
      await leader.replicate();
    },
  },
  'empty-follower-refuses': {
    part: 'replication',
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2',
    says: 'A follower with an empty log rejects entries that do not start at the beginning.',
    async run(harness) {
      const leader = (await followLeader(harness)).write('x', 'one', 'two');
      await probeMismatch(leader, leader.lastIndex - 1);
      await leader.replicate();
    },
  },
  'appends-behind-lost-one-refused': {
    part: 'replication',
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
      await Promise.all(pipelined);
      await leader.replicate();
    },
  },
  'other-term-before-refused': {
    part: 'replication',
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2',
    says: 'A follower rejects AppendEntries if the term of its entry at prevLogIndex differs from prevLogTerm.',
    reports: ['cloud-software-foundation/c5#43, 2014'],
    async run(harness) {
      const old = await followLeader(harness, 'one', 'two');
      const next = harness.lead('n3').write('x', 'three', 'four', 'one');
      // Test a mismatch both at the last entry of the node's log and at an earlier entry.
      for (const before of [old.lastIndex, old.lastIndex - 1]) await probeMismatch(next, before);
      await next.replicate();
    },
  },
  'conflict-replaced': {
    part: 'replication',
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
    part: 'replication',
    rule: 'truncates-conflicts-only',
    says: 'A follower keeps the entries that precede a conflicting entry.',
    reports: ['vesoft-inc/nebula#2483, 2021'],
    async run(harness) {
      const old = await followLeader(harness, 'one', 'two', 'three');
      const shared = old.lastIndex - 1;
      const [term, log] = [harness.peers.newTerm(), old.log.copy(shared)];
      // The log of n3 conflicts from the start, so that no earlier heartbeat confirms the shared entries.
      log.put(shared, [harness.replayed.replay(term, 'y', 'one')]);
      const next = harness.lead('n3', log, term);
      next.markMatched(shared);
      await must.acceptEntries(next, 'after the entries that both logs share');
    },
  },
  'late-append-deletes-nothing': {
    part: 'replication',
    rule: 'truncates-conflicts-only',
    says: 'A delayed AppendEntries that matches a prefix of the log does not truncate the entries after it.',
    reports: ['hashicorp/raft#113, 2016', 'willemt/raft#37, 2017', 'vesoft-inc/nebula#5905, 2024'],
    async run(harness) {
      const leader = await followLeader(harness, 'one', 'two', 'three');
      const first = sharedPrefixEnd(harness);
      await leader.send(first, first + 1);
      await must.retainEntry(
        harness,
        leader.log.last,
        'after a duplicate AppendEntries with its first entry',
        cutAt(first + 1, 'truncates-conflicts-only'),
      );
    },
  },
  'late-append-of-older-entries-deletes-nothing': {
    part: 'replication',
    rule: 'truncates-conflicts-only',
    says: 'A follower compares each entry’s own term, so a delayed AppendEntries with inherited entries truncates nothing.',
    async run(harness) {
      const old = await followLeader(harness, 'one', 'two');
      const next = await harness.lead('n3', old.log).write('x', 'three').replicate();
      const first = sharedPrefixEnd(harness);
      await next.send(first, first + 1);
      await must.retainEntry(
        harness,
        next.log.last,
        'after a duplicate AppendEntries with an entry of n2',
        cutAt(first + 1, 'truncates-conflicts-only'),
      );
    },
  },
  'repeated-entries-appended-once': {
    part: 'replication',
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
    part: 'replication',
    rule: 'follower-commit',
    says: 'A follower never advances commitIndex past the last entry that it knows to match the leader’s log.',
    reports: ['atomix/copycat#265, 2017', 'scylladb/scylladb#9965, 2022', 'rabbitmq/ra#508, 2025'],
    async run(harness) {
      await followLeader(harness, 'one', 'two');
      const next = harness.lead('n3').write('y', 'one', 'two');
      // Send a heartbeat whose leaderCommit covers the entries of n3. A majority has those entries, but the
      // node still has the conflicting entries of n2 at the same indexes.
      await next.send(sharedPrefixEnd(harness), sharedPrefixEnd(harness), next.lastIndex);
      await must.acceptEntries(next, `after it received leaderCommit ${next.lastIndex}`);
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
    part: 'replication',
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
    part: 'persistence',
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
    part: 'persistence',
    rule: 'log-remembered',
    says: 'A follower persists entries before it acknowledges them.',
    reports: ['robustmq/robustmq#2039, 2026'],
    cluster: { powerCuts: true },
    async run(harness) {
      const leader = await followLeader(harness, 'one', 'two', 'three');
      await restartWithoutLeader(harness);
      await must.retainEntry(harness, leader.log.last, 'after a restart', lostInRestart('log-remembered'));
    },
  },
  'long-log-survives-restart': {
    part: 'persistence',
    rule: 'log-remembered',
    source: 'Raft, figure 2',
    says: 'A restart restores the state from the whole log, even a long log with large values.',
    reports: ['apache/iotdb#3930, 2021'],
    cluster: { powerCuts: true, snapshotEntries: 1_000 },
    async run(harness) {
      // The log indexes have one, two and three digits, which exposes a node that sorts them as text.
      const values = Array.from({ length: 123 }, (_, at) => ['one', 'two', 'three', 'four'][at % 4] ?? '');
      const leader = harness.lead('n2').write('x', ...values, largeValue);
      await leader.commit();
      await restartWithoutLeader(harness);
      await harness.electNodeAndCommit();
      await must.readValue(harness, 'x', largeValue, 'the last of 124 committed writes');
    },
  },
  'replaced-entries-stay-away': {
    part: 'persistence',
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
    part: 'replication',
    rule: 'acknowledges-the-leaders',
    says: 'A follower acknowledges its log only up to the last entry in the AppendEntries request, even if its log is longer.',
    reports: ['apache/ratis#1519, 2026'],
    async run(harness) {
      const old = await followLeader(harness, 'one', 'two', 'three');
      const next = harness.lead('n3', old.log.copy(sharedPrefixEnd(harness) + 1));
      // Send a request with and without an entry, because some nodes accept only one of the two.
      const responses = [await next.send(next.lastIndex), await next.send(next.lastIndex - 1)];
      if (!responses.some(isGrant)) throw noEvidence('n1 accepted neither request of n3');
    },
  },
  'follower-appends-nothing-itself': {
    part: 'replication',
    rule: 'log-matching',
    says: 'A follower does not append a client’s command itself; it appends only entries from the leader.',
    async run(harness) {
      const leader = await followLeader(harness, 'one');
      const outcome = await harness.time.within(harness.client.write('x', 'two'), 3 * harness.heartbeatMs);
      const sent = await startCampaign(harness, leader.term);
      if (sent.lastLogIndex > leader.lastIndex)
        throw violation(
          { sent },
          `a log that ends at ${leader.lastIndex}, as sent by its leader`,
          `the log of n1 ended at ${sent.lastLogIndex} after a client sent it a write`,
        );
      if (!wasSent(outcome)) throw noEvidence('n1 does not accept client connections as a follower');
    },
  },
  'candidate-tells-its-log': {
    part: 'replication',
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
    part: 'replication',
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
 * Sends the entries after `previous`, which the node lacks. The monitor reports a success. If the rejection has the
 * tutorial's field `retryFrom`, a leader that obeys it must get further back, but not before the first entry.
 */
async function probeMismatch(leader: FakeLeader, previous: number): Promise<void> {
  const response = await leader.send(previous);
  const retryFrom = response?.retryFrom;
  if (response !== undefined && typeof retryFrom === 'number' && (retryFrom < 1 || retryFrom > previous))
    throw advice(
      response,
      `a retryFrom from 1 to ${previous}, the rejected prevLogIndex`,
      `n1 responded with ${retryFrom}`,
      { filedUnder: 'goes-back-to-agreement' },
    );
}

/** A faulty node can send any index. */
const termsShownMax = 50;

/**
 * Checks that the node's log equals the leader's, by electing the node and letting it replicate to an empty
 * follower. Only the terms of the entries are compared.
 */
export async function mustHaveLog(harness: Harness, leader: FakeLeader, why: string): Promise<void> {
  const laggingLog = clearLog(harness, 'n5');
  const since = harness.peers.received.length;
  await harness.electNode();
  await waitForRepair(
    harness,
    'n1 replicates its log to n5, whose log is empty',
    () => laggingLog.last.index >= leader.lastIndex,
    'goes-back-to-agreement',
  );
  const appends = harness.peers.rpcsSince(since).filter(isAppend);
  for (const sent of appends)
    for (const { index, term } of entriesShownBy(sent)) {
      const expected = leader.log.termAt(index);
      if (expected === undefined ? term > leader.term : term === expected) continue;
      if (term > leader.term)
        throw violation(
          { sent },
          `entry ${index} with its original term`,
          `n1 sent it with its own term ${term}`,
          { filedUnder: 'entries-keep-term' },
        );
      const shared = index > sharedPrefixEnd(harness) ? sharedPrefixEnd(harness) : 0;
      const terms = leader.log.since(shared + 1).map((entry) => entry.term);
      throw violation(
        { sent },
        `a log with the terms [${terms.join(', ')}]${shared > 0 ? ` from entry ${shared + 1} on` : ''} ${why}`,
        `n1 had the terms [${termsShownBy(appends, leader.term).slice(shared).join(', ')}]`,
      );
    }
}

/** Returns the terms of a log up to `lastTerm`, with "?" for an entry that none of the requests mentions. */
function termsShownBy(appends: readonly AppendEntries[], lastTerm: number): (number | '?')[] {
  const positions = appends.flatMap(entriesShownBy).filter(({ term }) => term <= lastTerm);
  const terms = new Map(positions.map(({ index, term }) => [index, term]));
  return Array.from(
    { length: Math.min(Math.max(...terms.keys()), termsShownMax) },
    (_, at) => terms.get(at + 1) ?? '?',
  );
}
