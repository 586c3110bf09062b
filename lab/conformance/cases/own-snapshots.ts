/** Snapshots that the node takes itself and sends to followers (Raft §7). */
import type { NodeId } from '../../formats/history/history.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { takesSnapshot } from '../harness/controls.ts';
import { allDelivered, allLost, lostTo, once } from '../harness/delivery.ts';
import { fiveVoters, fourVoters, replicateConfiguration } from '../harness/members.ts';
import { clearLog, restartWithoutLeader, waitForRepair } from '../harness/actions.ts';
import { cutAt } from '../harness/log-end.ts';
import * as must from '../harness/must.ts';
import { advice, violation, notApplicable } from '../harness/outcome.ts';
import { sendsNoSnapshot } from '../harness/send-snapshot.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';
import { requireStarted } from './non-voters.ts';

/** Commits enough entries for the node to compact its log, and requests a snapshot. */
export async function fillLog(harness: Harness, leader: FakeLeader): Promise<void> {
  await leader.write('x', ...fillerValues).commit();
  await harness.client.operate('POST', '/snapshot');
  await harness.time.wait(2 * harness.heartbeatMs);
}

/**
 * Makes the node compact its log, elects it, and waits until it sends InstallSnapshot to n5, whose log is
 * empty.
 * @param lagging the peers with an empty log, which include n5
 */
export async function captureSnapshot(
  harness: Harness,
  { lagging = ['n5'] }: { readonly lagging?: readonly NodeId[] } = {},
): Promise<{ readonly leader: FakeLeader; readonly call: Call }> {
  const leader = harness.lead('n2');
  // If the node were elected now, the peers would lose entries that they have acknowledged.
  await harness.peers.whileIsolated(() => fillLog(harness, leader));
  for (const peer of lagging) clearLog(harness, peer);
  return { leader, call: await electAndAwaitSnapshot(harness, leader) };
}

/** Skips the test case if n5 gets the entries of `leader` instead. */
async function electAndAwaitSnapshot(harness: Harness, leader: FakeLeader): Promise<Call> {
  const hasLog = (): boolean => harness.peers.has('n5', leader.lastIndex);
  const since = harness.peers.received.length;
  await harness.electNode();
  const snapshot = (): Call | undefined =>
    harness.peers.received.slice(since).find(({ to, call }) => to === 'n5' && call.type === 'InstallSnapshot')
      ?.call;
  const isSent = (): boolean => snapshot() !== undefined || hasLog();
  await waitForRepair(harness, 'n1 sends a snapshot to n5', isSent, 'snapshot-sent');
  const call = snapshot();
  if (call === undefined) throw sendsNoSnapshot();
  return call;
}

function mustCarryVoters(call: Call, votersAt: (index: number) => readonly NodeId[]): void {
  if (call.type !== 'InstallSnapshot') return;
  const expected = votersAt(call.lastIncludedIndex).join(', ');
  const sent = call.configuration?.voters.toSorted().join(', ');
  if (sent !== expected)
    throw advice(
      call,
      `a snapshot with the voters ${expected}, as at entry ${call.lastIncludedIndex}`,
      sent === undefined ? 'n1 sent no configuration' : `n1 sent the voters ${sent}`,
    );
}

const needs = ['snapshot'] as const;

export const ownSnapshots: CaseDefinitions = {
  'lagging-follower-brought-back': {
    part: 'snapshots',
    rule: 'snapshot-sent',
    says: 'A leader sends a snapshot to a follower that needs entries which the leader has compacted.',
    reports: ['atomix/atomix#1028, 2019'],
    needs,
    sendsNoSnapshot: true,
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      await harness.electNodeAndCommit();
      harness.peers.deliveryFilter = lostTo('n5');
      for (let written = 0; written < writesToCompact; written += 1) {
        await harness.commit('x', written % 2 === 0 ? 'one' : 'two');
      }
      await harness.client.operate('POST', '/snapshot');
      harness.peers.deliveryFilter = allDelivered;
      await must.bringUpToDate(harness, 'n5', harness.peers.latestLog.last.index, (end) => [
        `a snapshot, or the entries from ${end + 1} on`,
        `n1 sent neither to n5 for ${harness.time.livenessTimeoutMs} ms`,
      ]);
      if (harness.peers.follower('n5').installed === undefined) throw sendsNoSnapshot();
    },
  },
  'lost-snapshot-sent-again': {
    part: 'snapshots',
    rule: 'retries-calls',
    says: 'A leader resends a snapshot if InstallSnapshot is lost.',
    reports: ['dgraph-io/dgraph#2707, 2018'],
    needs,
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      harness.peers.deliveryFilter = once('lost', ({ type }) => type === 'InstallSnapshot');
      const { leader } = await captureSnapshot(harness);
      await must.bringUpToDate(harness, 'n5', leader.lastIndex, (end) => [
        'the snapshot to be resent, because its first chunk was lost',
        `n5 had entries only up to ${end}`,
      ]);
    },
  },
  'snapshot-names-term-of-its-end': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft, figure 13',
    says: 'In InstallSnapshot, lastIncludedTerm is the term of the entry at lastIncludedIndex.',
    reports: ['ArcadeData/arcadedb#5356, 2026'],
    needs,
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      const { leader, call } = await captureSnapshot(harness);
      if (
        call.type !== 'InstallSnapshot' ||
        (call.lastIncludedTerm > leader.term && call.lastIncludedIndex > leader.lastIndex)
      )
        throw notApplicable('the snapshot of n1 ends with an entry from its own term');
      // Only the node itself can have appended entries beyond the log of n2.
      const term = leader.log.termAt(call.lastIncludedIndex) ?? call.term;
      if (call.lastIncludedTerm !== term)
        throw violation(
          { sent: call },
          `lastIncludedTerm ${term}, the term of entry ${call.lastIncludedIndex}`,
          `n1 sent lastIncludedTerm ${call.lastIncludedTerm}`,
        );
    },
  },
  'snapshot-keeps-configuration': {
    part: 'membership',
    rule: 'snapshots-are-whole',
    says: 'A node’s snapshot includes the latest configuration, even a joint one.',
    reports: ['moby/swarmkit#238, 2016'],
    needs: ['snapshot', 'joint'],
    cluster: { snapshotEntries: 8, powerCuts: true },
    async run(harness) {
      const leader = harness.lead('n2');
      await fillLog(harness, leader);
      const joint = { voters: fiveVoters.slice(0, 3), learners: [], joint: { outgoing: fiveVoters } };
      leader.append({ term: leader.term, configuration: joint });
      await fillLog(harness, leader);
      await takesSnapshot(harness);
      harness.stopLeader();
      // Isolate the node, because as leader it would legitimately leave the joint configuration.
      harness.peers.deliveryFilter = allLost;
      await harness.restart();
      await must.reportVoters(harness, joint.voters, 'as before the restart', { outgoing: fiveVoters });
    },
  },
  'sent-snapshot-has-its-configuration': {
    part: 'membership',
    rule: 'snapshots-are-whole',
    source: 'Raft §7, thesis §4.1',
    says: 'InstallSnapshot carries the configuration at the snapshot’s last entry, and not the leader’s latest one.',
    // Some protocols keep the configuration inside the snapshot's data.
    isAdvice: true,
    needs: ['snapshot', 'membership'],
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      const leader = await replicateConfiguration(harness, { voters: fourVoters, learners: ['n5'] });
      await fillLog(harness, leader);
      const promotedAt = leader.lastIndex + 1;
      await replicateConfiguration(harness, { voters: fiveVoters }, { leader, isCommitted: false });
      clearLog(harness, 'n5');
      const call = await electAndAwaitSnapshot(harness, leader);
      mustCarryVoters(call, (index) => (index < promotedAt ? fourVoters : fiveVoters));
    },
  },
  'newcomer-sends-no-empty-configuration': {
    part: 'membership',
    rule: 'snapshots-are-whole',
    source: 'thesis §4.1',
    says: 'A server that has joined never sends a snapshot from a time at which it knew no configuration.',
    isAdvice: true,
    needs: ['snapshot', 'membership'],
    cluster: { snapshotEntries: 8, voters: 0 },
    async run(harness) {
      const { peers, time, judge } = harness;
      judge.messages.voterConfigs = [];
      requireStarted(await harness.client.read('x'));
      const leader = harness.lead('n2');
      await fillLog(harness, leader);
      await replicateConfiguration(harness, { voters: fiveVoters }, { leader });
      peers.elect(leader.name, leader.term, leader.log);
      clearLog(harness, 'n5');
      await harness.electNode();
      await time.until('n5 catches up with the log', () => peers.has('n5', leader.lastIndex));
      if (peers.follower('n5').installed?.configuration?.voters.length === 0)
        throw advice(
          harness.inaction,
          'a snapshot with the voters at its last entry',
          'n1 sent one without any voters',
        );
    },
  },
  'own-snapshot-keeps-sessions': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'thesis §6.3',
    says: 'A node’s snapshot includes the client sessions, so duplicates are still detected after a restart.',
    needs: ['snapshot', 'idempotency'],
    cluster: { snapshotEntries: 8, powerCuts: true },
    async run(harness) {
      await fillLog(harness, harness.lead('n2').writeOnce());
      await takesSnapshot(harness);
      await restartWithoutLeader(harness);
      await harness.electNodeAndCommit('x', 'two');
      await harness.commit('x', 'once', 'c1/1');
      await must.readValue(harness, 'x', 'two', 'because request c1/1 had taken effect before the restart', {
        retried: 'once',
      });
    },
  },
  'followers-at-snapshot-end-go-on': {
    part: 'snapshots',
    rule: 'goes-back-to-agreement',
    source: 'Raft §5.3, §7',
    says: 'A leader brings a follower up to date whether the follower’s log ends just before, at, or just after the last index of the leader’s snapshot.',
    reports: ['camunda/camunda#9820, 2022'],
    needs,
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      const leader = harness.lead('n2');
      await fillLog(harness, leader);
      await leader.write('y', 'one', 'two').commit();
      const end = await takesSnapshot(harness);
      if (end === 0)
        harness.evidence.noteGap(
          notApplicable(
            'n1 does not report the last index of its snapshot',
            'Report snapshotIndex in /status.',
          ),
        );
      for (const [at, peer] of ['n3', 'n4', 'n5'].entries())
        harness.peers.follower(peer).log.clear(leader.log.since(1).slice(0, end - 1 + at));
      const term = await harness.electNode();
      for (const peer of ['n3', 'n4', 'n5'])
        await must.bringUpToDate(harness, peer, leader.lastIndex, (last) => [
          `the entries from ${last + 1} on for ${peer}`,
          `n1, whose snapshot ends at ${end}, did not send them in ${harness.time.livenessTimeoutMs} ms as leader of term ${term}`,
        ]);
    },
  },
  'entries-behind-own-snapshot-stay': {
    part: 'snapshots',
    rule: 'truncates-conflicts-only',
    source: 'Raft §5.3, §7',
    says: 'If a delayed AppendEntries starts at an index that the follower has already compacted, the follower keeps its later entries.',
    reports: ['databendlabs/openraft#511, 2022'],
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      const leader = harness.lead('n2');
      await fillLog(harness, leader);
      await takesSnapshot(harness);
      await leader.write('y', 'one').replicate();
      const first = harness.commands.first.length + 1;
      await leader.send(first, first + 1);
      await must.retainEntry(
        harness,
        leader.log.last,
        'after a duplicate AppendEntries with its first entries',
        cutAt(first + 1, 'truncates-conflicts-only'),
      );
    },
  },
  'own-snapshot-and-log-make-state': {
    part: 'snapshots',
    rule: 'snapshot-remembered',
    says: 'A restart restores the state from the node’s snapshot, and applies each later entry exactly once.',
    reports: ['matrixorigin/matrixcube#488, 2021'],
    cluster: { snapshotEntries: 8, powerCuts: true },
    async run(harness) {
      const leader = harness.lead('n2').write('y', 'one');
      for (let written = 0; written < writesToCompact; written += 4) {
        await leader.write('x', 'one', 'two', 'one', 'two').replicateCommitted();
      }
      await leader.write('x', 'three').commit();
      await harness.time.wait(2 * harness.heartbeatMs);
      await takesSnapshot(harness);
      await restartWithoutLeader(harness);
      await harness.electNodeAndCommit('z', 'one');
      await must.readValue(harness, 'x', 'three', 'the last committed write before the restart');
      await must.readValue(harness, 'y', 'one', 'the first committed write before the restart');
    },
  },
};

/**
 * Enough writes to force log compaction: several times the `snapshotEntries` of 8 that these test cases use.
 */
const writesToCompact = 43;
export const fillerValues = Array.from({ length: writesToCompact }, () => 'one');
