/** How a follower treats the entries that it is sent (Raft §5.3, figure 2). */
import { endOf, isAppend } from '../harness/calls.ts';
import { largeValue } from '../harness/commands.ts';
import { allDelivered, lostTo } from '../harness/delivery.ts';
import { campaigns, emptyLog, follow, getVote, prematureResponse, restartAlone } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, noEvidence } from '../harness/outcome.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import type { FakeLog } from '../harness/fake-log.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import { wasSent } from '../harness/client.ts';
import type { Harness } from '../harness/harness.ts';

/** The last of the entries that every log begins with. */
const commonEnd = (harness: Harness): number => harness.commands.first.length;

export const appends: CaseDefinitions = {
  'old-leader-refused': {
    rule: 'earlier-terms-ignored',
    says: 'Entries of a leader of an earlier term are refused.',
    reports: ['akiradeveloper/sorock#485, 2025'],
    async ask(harness) {
      const old = await follow(harness, 'one');
      const next = await harness.lead('n3').replicate();
      old.write('x', 'two');
      must.refuse(
        await old.send(old.lastIndex - 1),
        `entries of term ${old.term}, although it is in term ${next.term}`,
      );
    },
  },
  'gap-refused': {
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2',
    says: 'Entries are refused if the log does not reach the entry before them.',
    reports: ['ktoso/akka-raft#32, 2015'],
    async ask(harness) {
      const leader = await follow(harness, 'one');
      leader.write('x', 'two', 'three');
      must.refuse(
        await leader.send(leader.lastIndex - 1),
        `entry ${leader.lastIndex}, although it lacks entry ${leader.lastIndex - 1}`,
      );
      await leader.replicate();
    },
  },
  'appends-behind-lost-one-refused': {
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2, thesis §10.2.2',
    says: 'If one of several appends under way is lost, all that follow it are refused.',
    async ask(harness) {
      const leader = await follow(harness, 'one');
      const lost = leader.lastIndex + 1;
      leader.write('x', 'two', 'three', 'four', 'one');
      const behind = [lost, lost + 1, lost + 2].map((previous) =>
        prematureResponse(harness, leader.send(previous, previous + 1)),
      );
      for (const answer of await Promise.all(behind))
        must.refuse(answer, `an entry behind entry ${lost}, which it lacks`);
      await leader.replicate();
    },
  },
  'other-term-before-refused': {
    rule: 'agrees-before-appending',
    source: 'Raft, figure 2',
    says: 'Entries are refused if the entry before them has another term.',
    reports: ['cloud-software-foundation/c5#43, 2014'],
    async ask(harness) {
      const old = await follow(harness, 'one', 'two');
      const next = harness.lead('n3').write('x', 'three', 'four', 'one');
      // The last entry of the node's log, and one in its midst.
      for (const before of [old.lastIndex, old.lastIndex - 1])
        must.refuse(
          await next.send(before),
          `an entry after ${before} of term ${next.term}, although its own entry ${before} is of term ${old.term}`,
        );
      await next.replicate();
    },
  },
  'conflict-replaced': {
    rule: 'log-matching',
    source: 'Raft, figure 2',
    says: 'An entry that conflicts with the leader’s goes, and all that follow it.',
    reports: ['cockroachdb/cockroach#36360, 2019', 'cockroachdb/cockroach#63302, 2021'],
    async ask(harness) {
      await follow(harness, 'one', 'two', 'three');
      const next = await harness.lead('n3').write('y', 'one').replicate();
      await mustHaveLog(harness, next, 'as n3 has sent it');
    },
  },
  'entries-before-conflict-stay': {
    rule: 'truncates-conflicts-only',
    says: 'The entries before one that conflicts stay in the log.',
    reports: ['vesoft-inc/nebula#2483, 2021'],
    async ask(harness) {
      const old = await follow(harness, 'one', 'two', 'three');
      const shared = old.lastIndex - 1;
      const next = harness.lead('n3', old.log.copy(shared));
      next.knows(shared);
      await next.write('y', 'one').replicate();
    },
  },
  'late-append-deletes-nothing': {
    rule: 'truncates-conflicts-only',
    says: 'A repeated, shorter append deletes none of the entries behind it.',
    reports: ['hashicorp/raft#113, 2016', 'willemt/raft#37, 2017', 'vesoft-inc/nebula#5905, 2024'],
    async ask(harness) {
      const leader = await follow(harness, 'one', 'two', 'three');
      const first = commonEnd(harness);
      await leader.agree(first, first + 1);
      await must.stillHave(leader, 'after an append of its first entry was repeated');
    },
  },
  'repeated-entries-appended-once': {
    rule: 'log-matching',
    source: 'Raft, figure 2',
    says: 'Entries that the log has already are not appended again.',
    reports: ['mgodave/barge#74, 2014'],
    async ask(harness) {
      const leader = await follow(harness, 'one', 'two');
      await leader.send(commonEnd(harness));
      await leader.send(commonEnd(harness));
      await mustHaveLog(harness, leader, 'after the same entries came three times');
    },
  },
  'commits-known-entries-only': {
    rule: 'follower-commit',
    says: 'A follower commits no further than the last entry that it knows to be its leader’s.',
    reports: ['atomix/copycat#265, 2017', 'scylladb/scylladb#9965, 2022', 'rabbitmq/ra#508, 2025'],
    async ask(harness) {
      await follow(harness, 'one', 'two');
      const next = harness.lead('n3').write('y', 'one', 'two');
      // A majority has the entries of n3, and the node does not yet.
      await next.send(commonEnd(harness), commonEnd(harness), next.lastIndex);
      if (!(await harness.time.succeeds(async () => (await next.send(commonEnd(harness)))?.success === true)))
        throw new RuleBreach(
          'the entries of n3 in the place of its own, which were never committed',
          `n1 does not take them since it heard that entries up to ${next.lastIndex} are committed`,
        );
      await next.replicateCommitted();
      await harness.letLeadAndCommit();
      await must.hold(harness, 'x', null, 'since no write to x was ever committed');
    },
    // A snapshot would take the place of the entries that a follower misses.
    cluster: { snapshotEntries: 1_000 },
    doesHarm: namesCommitsAhead,
  },
  'applied-in-order': {
    rule: 'applied-in-order',
    source: 'Raft §5.3',
    says: 'Committed entries are applied in the order of the log, each of them.',
    reports: ['MartinKalema/horizontal-scaling-convex#144, 2026'],
    async ask(harness) {
      await harness.lead('n2').write('x', 'one', 'two', 'three').write('y', 'one').commit();
      await harness.letLeadAndCommit();
      await must.hold(harness, 'x', 'three', 'the last of three committed writes');
    },
  },
  'state-survives-restart': {
    rule: 'applied-in-order',
    says: 'After a restart the committed entries are applied again.',
    reports: ['MartinKalema/horizontal-scaling-convex#145, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      const leader = await follow(harness, 'one', 'two');
      await leader.replicateCommitted();
      // Some nodes write their commit index only together with an entry.
      await leader.write('y', 'one').replicateCommitted();
      await harness.time.wait(2 * harness.heartbeatMs);
      await restartAlone(harness);
      await harness.letLeadAndCommit();
      await must.hold(harness, 'x', 'two', 'which was committed before the node was started again');
    },
  },
  'log-survives-restart': {
    rule: 'log-remembered',
    says: 'Entries are on disk before they are acknowledged.',
    reports: ['robustmq/robustmq#2039, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      const leader = await follow(harness, 'one', 'two', 'three');
      await restartAlone(harness);
      const next = harness.lead('n2', leader.log);
      await must.stillHave(next, 'after it was started again');
    },
  },
  'long-log-survives-restart': {
    rule: 'log-remembered',
    source: 'Raft, figure 2',
    says: 'After a restart the state is that of the whole log, however long it and its values are.',
    reports: ['apache/iotdb#3930, 2021'],
    cluster: { powerCuts: true, snapshotEntries: 1_000 },
    async ask(harness) {
      // The last indices have one digit more than those before, and the first three have one.
      const values = Array.from({ length: 123 }, (_, at) => ['one', 'two', 'three', 'four'][at % 4] ?? '');
      const leader = harness.lead('n2').write('x', largeValue, ...values);
      await leader.commit();
      await restartAlone(harness);
      await harness.letLeadAndCommit();
      await must.hold(harness, 'x', values.at(-1) ?? null, 'the last of 124 committed writes');
    },
  },
  'replaced-entries-stay-away': {
    rule: 'log-remembered',
    says: 'A replaced entry does not come back when the node is started again.',
    reports: ['etcd-io/etcd#22442, 2026'],
    cluster: { powerCuts: true },
    async ask(harness) {
      await follow(harness, 'one', 'two', 'three');
      const next = await harness.lead('n3').write('y', 'one').replicate();
      await restartAlone(harness);
      await mustHaveLog(harness, next, 'after it was started again');
    },
  },
  'acknowledges-what-came': {
    rule: 'acknowledges-the-leaders',
    says: 'An acknowledgement covers what the append carried, not the rest of the log.',
    reports: ['apache/ratis#1519, 2026'],
    async ask(harness) {
      await follow(harness, 'one', 'two', 'three');
      const next = harness.lead('n3');
      const { matchIndex = 0 } = await next.agree(commonEnd(harness));
      if (matchIndex > next.lastIndex)
        throw new RuleBreach(
          `an acknowledgement up to ${next.lastIndex}, where the log of n3 ends`,
          `n1 acknowledges entries up to ${matchIndex}, which n2 had sent it`,
        );
    },
  },
  'follower-appends-nothing-itself': {
    rule: 'log-matching',
    says: 'A follower passes a command on, and appends it only when its leader sends it.',
    async ask(harness) {
      const leader = await follow(harness, 'one');
      const outcome = await harness.time.within(harness.client.write('x', 'two'), 3 * harness.heartbeatMs);
      const { lastLogIndex } = await campaigns(harness, leader.term);
      if (lastLogIndex !== leader.lastIndex)
        throw new RuleBreach(
          `a log that ends at ${leader.lastIndex}, as its leader has sent it`,
          `the log of n1 ends at ${lastLogIndex}, after a client asked it for a write`,
        );
      if (!wasSent(outcome)) throw noEvidence('n1 accepts no client connection while it follows');
    },
  },
  'candidate-tells-its-log': {
    rule: 'tells-its-log',
    says: 'A request for votes tells how the candidate’s log ends.',
    reports: ['microsoft/CCF#519, 2019'],
    async ask(harness) {
      // The node first gets a longer log, which the next leader cuts.
      await follow(harness, 'one', 'two', 'three');
      const leader = await harness.lead('n3').write('y', 'one').replicate();
      must.tellLog(await campaigns(harness, leader.term), leader.log.last, 'as n3 has sent it');
    },
  },
  'follower-log-decides-vote': {
    rule: 'votes-for-newer-logs',
    says: 'Entries count for a vote as soon as they are acknowledged, committed or not.',
    reports: ['microsoft/CCF#1641, 2020'],
    async ask(harness) {
      await follow(harness, 'one');
      await getVote(harness, 'n3');
    },
  },
};

/** More entries than most libraries send at once, and some so large that few of them fit into a message. */
const [entriesMissed, largeOnes] = [200, 24];
/** More at once keep some leaders so busy that they lose their lease. */
const writesAtOnce = 8;

/**
 * Whether the node, as a leader, tells a follower of commits beyond the entries that it has sent it. If its appends
 * always reach the end of its log, a follower has no other entries left to commit.
 */
async function namesCommitsAhead(harness: Harness): Promise<boolean> {
  await harness.letLeadAndCommit();
  harness.peers.fate = lostTo('n5');
  const values = Array.from({ length: entriesMissed }, (_, at) => (at < largeOnes ? largeValue : 'one'));
  for (let at = 0; at < values.length; at += writesAtOnce)
    await Promise.all(values.slice(at, at + writesAtOnce).map((value) => harness.client.write('x', value)));
  const { index } = harness.peers.latestLog.last;
  harness.peers.fate = allDelivered;
  await harness.time.until('n5 has the log', () => harness.peers.has('n5', index));
  return harness.peers.heard.some(({ call }) => isAppend(call) && call.leaderCommit > endOf(call));
}

/** The node sends its log to an empty follower. Entries are compared by their terms, not their content. */
async function mustHaveLog(harness: Harness, leader: FakeLeader, why: string): Promise<void> {
  const slow = emptyLog(harness, 'n5');
  await harness.letLead();
  await harness.time.until(
    'n1 sends its log to n5, which has no entry of the scene',
    () => slow.last.index >= leader.lastIndex,
    { owed: () => 'goes-back-to-agreement' },
  );
  const termsIn = (log: FakeLog): number[] => log.since(1).map(({ term }) => term);
  const terms = termsIn(slow).slice(0, leader.lastIndex);
  const rewritten = terms.findIndex((term) => term > leader.term);
  if (rewritten >= 0)
    throw new RuleBreach(
      `entry ${rewritten + 1} with the term that its leader gave it`,
      `n1 sends it as an entry of its own term ${terms[rewritten]}`,
      'entries-keep-term',
    );
  const next = slow.termAt(leader.lastIndex + 1);
  const expected = termsIn(leader.log);
  const isLonger = next !== undefined && next <= leader.term;
  if (String(terms) === String(expected) && !isLonger) return;
  throw new RuleBreach(
    `a log with entries of the terms ${expected.join(', ')}, ${why}`,
    `the log of n1 has entries of the terms ${[...terms, ...(isLonger ? [next] : [])].join(', ')}`,
  );
}
