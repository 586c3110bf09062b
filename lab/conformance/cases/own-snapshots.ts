/** Snapshots that the node takes, and sends to others (Raft §7). */
import type { Call } from '../../formats/history/rpc.ts';
import { takesSnapshot } from '../harness/controls.ts';
import { allDelivered, allLost, lostTo, once } from '../harness/delivery.ts';
import { five } from '../harness/members.ts';
import { emptyLog, restartAlone } from '../harness/moves.ts';
import * as must from '../harness/must.ts';
import { RuleBreach, notApplicable } from '../harness/outcome.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';

/** The node gets enough entries from its leader to take a snapshot of its own. */
async function fillLog(harness: Harness, leader: FakeLeader): Promise<void> {
  await leader.write('x', ...Array.from({ length: writesToCompact }, () => 'one')).commit();
  await harness.client.operate('POST', '/snapshot');
  await harness.time.wait(2 * harness.heartbeatMs);
}

/** The node leads after n2, and sends a snapshot to n5, which has an empty log. */
async function hearSnapshot(harness: Harness): Promise<{ readonly leader: FakeLeader; readonly call: Call }> {
  const leader = harness.lead('n2');
  await fillLog(harness, leader);
  const log = emptyLog(harness, 'n5');
  const hasLog = (): boolean => log.last.index >= leader.lastIndex;
  const since = harness.peers.heard.length;
  await harness.letLead();
  const call = await harness.peers.hear(
    'n5 is sent a snapshot',
    ({ type }, to) => to === 'n5' && type === 'InstallSnapshot',
    // A node may keep all entries behind its snapshot, and send these.
    { since, owed: () => (hasLog() ? undefined : 'snapshot-sent') },
  );
  return { leader, call };
}

const needs = ['snapshot'] as const;

export const ownSnapshots: CaseDefinitions = {
  'lagging-follower-brought-back': {
    rule: 'snapshot-sent',
    says: 'A follower that lacks entries which its leader has discarded is sent a snapshot.',
    reports: ['atomix/atomix#1028, 2019'],
    needs,
    cluster: { snapshotEntries: 8 },
    async ask(harness) {
      await harness.letLeadAndCommit();
      harness.peers.fate = lostTo('n5');
      for (let written = 0; written < writesToCompact; written += 1) {
        await harness.commit('x', written % 2 === 0 ? 'one' : 'two');
      }
      await harness.client.operate('POST', '/snapshot');
      harness.peers.fate = allDelivered;
      await must.bringUpToDate(harness, 'n5', harness.peers.latestLog.last.index, (end) => [
        `a snapshot, or the entries from ${end + 1} on`,
        `n1 sent neither to n5 for ${harness.time.patienceMs} ms`,
      ]);
      if (harness.peers.follower('n5').installed === undefined)
        throw notApplicable('n1 kept the entries that n5 lacked, and sent these');
    },
  },
  'lost-snapshot-sent-again': {
    rule: 'retries-calls',
    says: 'A snapshot that is lost on its way is sent again.',
    reports: ['dgraph-io/dgraph#2707, 2018'],
    needs,
    cluster: { snapshotEntries: 8 },
    async ask(harness) {
      harness.peers.fate = once('lost', ({ type }) => type === 'InstallSnapshot');
      const { leader } = await hearSnapshot(harness);
      await must.bringUpToDate(harness, 'n5', leader.lastIndex, (end) => [
        'the snapshot again, since its first piece was lost',
        `n5 has entries up to ${end} only`,
      ]);
    },
  },
  'snapshot-names-term-of-its-end': {
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'A snapshot names the term of its last entry.',
    reports: ['ArcadeData/arcadedb#5356, 2026'],
    needs,
    cluster: { snapshotEntries: 8 },
    async ask(harness) {
      const { leader, call } = await hearSnapshot(harness);
      if (call.type !== 'InstallSnapshot' || call.lastIncludedIndex > leader.lastIndex)
        throw notApplicable('the snapshot of n1 ends with an entry of its own term');
      if (call.lastIncludedTerm !== leader.term)
        throw new RuleBreach(
          `the term ${leader.term} of entry ${call.lastIncludedIndex}`,
          `the snapshot of n1 says that it ends with term ${call.lastIncludedTerm}`,
        );
    },
  },
  'snapshot-keeps-configuration': {
    rule: 'snapshots-are-whole',
    says: 'A node’s own snapshot has the latest configuration, joint or not.',
    reports: ['moby/swarmkit#238, 2016'],
    needs: ['snapshot', 'joint'],
    cluster: { snapshotEntries: 8, powerCuts: true },
    async ask(harness) {
      const leader = harness.lead('n2');
      await fillLog(harness, leader);
      const joint = { voters: five.slice(0, 3), learners: [], joint: { outgoing: five } };
      leader.append({ term: leader.term, configuration: joint });
      harness.judge.messages.votings = [{ voters: joint.voters, outgoing: five }];
      await fillLog(harness, leader);
      await takesSnapshot(harness);
      harness.leaveAlone();
      // Elected, it would rightly go on to the next configuration.
      harness.peers.fate = allLost;
      await harness.restart();
      await must.knowVoters(harness, joint.voters, 'as before it was started again', five);
    },
  },
  'own-snapshot-keeps-sessions': {
    rule: 'snapshots-are-whole',
    source: 'thesis §6.3',
    says: 'A node that is started from its own snapshot still knows the answers that clients were given.',
    needs: ['snapshot', 'idempotency'],
    cluster: { snapshotEntries: 8, powerCuts: true },
    async ask(harness) {
      await fillLog(harness, harness.lead('n2').writeOnce());
      await takesSnapshot(harness);
      await restartAlone(harness);
      await harness.letLeadAndCommit('x', 'two');
      await harness.commit('x', 'once', 'c1/1');
      await must.hold(harness, 'x', 'two', 'since the request c1/1 had taken effect before the restart');
    },
  },
  'followers-at-snapshot-end-go-on': {
    rule: 'goes-back-to-agreement',
    source: 'Raft §5.3, §7',
    says: 'Followers whose logs end where the leader’s snapshot does, or one entry beside it, get what they lack.',
    reports: ['camunda/camunda#9820, 2022'],
    needs,
    cluster: { snapshotEntries: 8 },
    async ask(harness) {
      const leader = harness.lead('n2');
      await fillLog(harness, leader);
      await leader.write('y', 'one', 'two').commit();
      const end = await takesSnapshot(harness);
      if (end === 0)
        harness.evidence.noteGap(
          notApplicable('n1 does not say where its snapshot ends', 'Report snapshotIndex in /status.'),
        );
      for (const [at, peer] of ['n3', 'n4', 'n5'].entries())
        harness.peers.follower(peer).log.clear(leader.log.since(1).slice(0, end - 1 + at));
      const term = await harness.letLead();
      for (const peer of ['n3', 'n4', 'n5'])
        await must.bringUpToDate(harness, peer, leader.lastIndex, (last) => [
          `the entries from ${last + 1} on for ${peer}`,
          `n1 has led term ${term} for ${harness.time.patienceMs} ms, and its snapshot ends at ${end}`,
        ]);
    },
  },
  'entries-behind-own-snapshot-stay': {
    rule: 'truncates-conflicts-only',
    source: 'Raft §5.3, §7',
    says: 'An append that begins before the node’s own snapshot costs none of the entries behind it.',
    reports: ['databendlabs/openraft#511, 2022'],
    cluster: { snapshotEntries: 8 },
    async ask(harness) {
      const leader = harness.lead('n2');
      await fillLog(harness, leader);
      await takesSnapshot(harness);
      await leader.write('y', 'one').replicate();
      const first = harness.commands.first.length + 1;
      await leader.send(first, first + 1);
      await must.stillHave(leader, 'after an append of its first entries was repeated');
    },
  },
  'own-snapshot-and-log-make-state': {
    rule: 'snapshot-remembered',
    says: 'After a restart the state is the snapshot with each later entry once.',
    reports: ['matrixorigin/matrixcube#488, 2021'],
    cluster: { snapshotEntries: 8, powerCuts: true },
    async ask(harness) {
      const leader = harness.lead('n2').write('y', 'one');
      for (let written = 0; written < writesToCompact; written += 4) {
        await leader.write('x', 'one', 'two', 'one', 'two').replicateCommitted();
      }
      await leader.replicateCommitted();
      await harness.time.wait(2 * harness.heartbeatMs);
      await takesSnapshot(harness);
      await restartAlone(harness);
      await harness.letLeadAndCommit('z', 'one');
      await must.hold(harness, 'x', 'two', 'the last committed write before the restart');
      await must.hold(harness, 'y', 'one', 'the first committed write before the restart');
    },
  },
};

/** Several times as many entries as a node keeps behind its snapshots, if it takes one after 8 entries. */
const writesToCompact = 43;
