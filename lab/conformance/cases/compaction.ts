/**
 * What a node keeps when it compacts its own log (Raft §7). The tutorial teaches that before a node can send a
 * snapshot, so most of these test cases leave the feature out of `needs`, which would make the lab record one.
 *
 * A test case that expects a certain log drops the node's RPCs. A late heartbeat could otherwise get the node elected.
 */
import { afterRestart } from '../harness/actions.ts';
import { getVote, requestVoteIn } from '../harness/request-vote.ts';
import { takesSnapshot } from '../harness/controls.ts';
import { allLost } from '../harness/delivery.ts';
import { fiveVoters, fourVoters, pollConfiguration, replicateConfiguration } from '../harness/members.ts';
import * as must from '../harness/must.ts';
import { completes, noEvidence, Skipped, withoutFeatures } from '../harness/outcome.ts';
import type { CaseDefinitions } from '../harness/test-case.ts';
import type { Harness } from '../harness/harness.ts';
import { fillerValues, fillLog } from './own-snapshots.ts';

async function compact(harness: Harness): Promise<void> {
  await harness.client.operate('POST', '/snapshot');
  await harness.time.wait(2 * harness.heartbeatMs);
  await takesSnapshot(harness);
}

export const compaction: CaseDefinitions = {
  'compacts-when-due': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'contract, snapshots',
    says: 'A node compacts its log by itself after RAFT_SNAPSHOT_ENTRIES entries, and up to its applied index on request.',
    isAdvice: true,
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      if (!harness.features.includes('snapshot')) throw new Skipped('feature', withoutFeatures(['snapshot']));
      const leader = await harness
        .lead('n2')
        .write('x', ...fillerValues)
        .commit();
      await must.reportStatus(harness, `after ${leader.lastIndex} committed entries`, ({ snapshotIndex }) =>
        snapshotIndex === 0 ? { snapshotIndex: leader.lastIndex } : {},
      );
      await leader.write('x', 'two').commit();
      await must.reportStatus(harness, 'as n2 has told it', () => ({ appliedIndex: leader.lastIndex }));
      await harness.client.operate('POST', '/snapshot');
      await must.reportStatus(harness, 'after POST /snapshot', () => ({ snapshotIndex: leader.lastIndex }));
    },
  },
  'own-snapshot-keeps-term-of-its-end': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft §7',
    says: 'A snapshot keeps the term of its last entry, even if the node takes it in a later term.',
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      harness.peers.deliveryFilter = allLost;
      const old = await harness
        .lead('n2')
        .write('x', ...fillerValues)
        .replicate();
      // n2 has told only n3 that the entries are committed.
      const next = await harness.lead('n3', old.log).commit();
      await compact(harness);
      await must.reportLogOf(harness, next, 'as before it took a snapshot');
    },
  },
  'own-snapshot-leaves-uncommitted-entries': {
    part: 'snapshots',
    rule: 'snapshots-are-whole',
    source: 'Raft §7',
    says: 'Uncommitted entries stay in the log when a node takes a snapshot: they survive a restart, and can be overwritten.',
    cluster: { snapshotEntries: 8, powerCuts: true },
    async run(harness) {
      harness.peers.deliveryFilter = allLost;
      const old = harness.lead('n2');
      await fillLog(harness, old);
      const committed = (await old.write('x', 'two').commit()).log.copy();
      old.appendLocally(...['three', 'four'].map((value) => harness.replayed.replay(old.term, 'x', value)));
      await old.replicate();
      await compact(harness);
      await must.reportLogOf(harness, old, 'as before it took a snapshot');
      await harness.restart();
      await must.reportLogOf(harness, old, 'as before its snapshot and restart');
      const next = await harness.lead('n3', committed).write('y', 'one').commit();
      await must.reportLogOf(harness, next, 'as sent by n3');
    },
  },
  'own-snapshot-keeps-vote': {
    part: 'snapshots',
    rule: 'votes-remembered',
    source: 'Raft, figure 2, §7',
    says: 'A node that takes a snapshot after it has voted still knows its term and its vote after a restart.',
    cluster: { ...afterRestart, snapshotEntries: 8 },
    async run(harness) {
      await fillLog(harness, harness.lead('n2'));
      const voteCompactAndRestart = async (): Promise<number> => {
        await harness.lead('n2', harness.peers.latestLog).write('x', 'two').commit();
        const term = await getVote(harness, 'n3');
        await harness.peers.whileIsolated(() => compact(harness));
        await harness.restart();
        return term;
      };
      if (!(await completes(requestVoteIn(harness, voteCompactAndRestart, ['n4']))))
        throw noEvidence('n1 did not stay in the term of its vote through a snapshot and a restart');
    },
  },
  'own-snapshot-has-committed-configuration': {
    part: 'membership',
    rule: 'snapshots-are-whole',
    source: 'Raft §7, thesis §4.1',
    says: 'A snapshot has the configuration at its last entry, and not a later one that may still be overwritten.',
    needs: ['snapshot', 'membership'],
    cluster: { snapshotEntries: 8 },
    async run(harness) {
      harness.peers.deliveryFilter = allLost;
      const old = await replicateConfiguration(harness, { voters: fourVoters });
      await fillLog(harness, old);
      const committed = (await old.write('x', 'two').commit()).log.copy();
      const three = { voters: fiveVoters.slice(0, 3), outgoing: [] };
      old.appendLocally({ term: old.term, configuration: { voters: three.voters, learners: [] } });
      await old.replicate();
      // In some designs, a configuration takes effect only when it is committed.
      const before = await pollConfiguration(harness, three, 2 * harness.heartbeatMs);
      await compact(harness);
      if (before?.voters.length === three.voters.length)
        await must.reportVoters(harness, three.voters, 'as before it took a snapshot');
      await harness.lead('n3', committed).write('x', 'three').commit();
      await must.reportVoters(harness, fourVoters, 'because the entry that removed n4 was overwritten');
    },
  },
};
