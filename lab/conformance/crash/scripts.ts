/**
 * Scripts that make the node write to its disk. They check nothing themselves (see `check-recovery.ts`). They
 * write values in the order of `standardWrites`, so that no node may drop one as a duplicate.
 */
import { getVote, requestVote } from '../harness/request-vote.ts';
import { entryFor, fillerWrite, largeValue } from '../harness/commands.ts';
import { takesSnapshot } from '../harness/controls.ts';
import type { CrashScript } from '../harness/crash-plan.ts';
import type { FakeLeader } from '../harness/fake-leader.ts';
import { FakeLog } from '../harness/fake-log.ts';
import type { Harness } from '../harness/harness.ts';
import { fiveVoters, fourVoters, replicateConfiguration } from '../harness/members.ts';
import { ignoreNoResponse } from '../harness/outcome.ts';
import { install, leadFromSnapshot, learnedSnapshot } from '../harness/send-snapshot.ts';

/** The snapshot threshold of the test cases that compact the log. */
export const snapshotEntries = 8;
/** This many large entries fill a small log segment, and make the snapshot span several pages. */
const largeEntries = 5;

export function appendFiller(leader: FakeLeader): FakeLeader {
  return leader.write(fillerWrite.key, fillerWrite.value);
}

function commitOneEntry(harness: Harness): Promise<FakeLeader> {
  return harness.lead('n2', harness.peers.latestLog).write('y', 'one').commit();
}

/** The node votes in a new term, and then in a term that it has learned from a candidate whom it rejected. */
export const vote: CrashScript = async (harness) => {
  await commitOneEntry(harness);
  await getVote(harness, 'n2');
  const term = harness.peers.newTerm();
  return {
    action: () => requestVote(harness, 'n3', term),
    async followUp() {
      // Some nodes only adopt the new term at the first request.
      await requestVote(harness, 'n3', term);
      const next = harness.peers.newTerm();
      await requestVote(harness, 'n4', next, new FakeLog(harness.commands.first).last);
      await requestVote(harness, 'n5', next);
    },
  };
};

/** The node appends two small entries, then one that spans several pages, and then another small one. */
export const append: CrashScript = async (harness) => {
  const leader = (await commitOneEntry(harness)).write('x', 'one', 'two');
  const previous = leader.matchIndex;
  return {
    action: () => leader.sendBatch(previous),
    async followUp() {
      await leader.replicate();
      await leader.write('x', largeValue).replicateCommitted();
      await appendFiller(leader).replicate();
    },
  };
};

/** A new leader replaces the node's three uncommitted entries with one entry. */
export const truncate: CrashScript = async (harness) => {
  const first = await commitOneEntry(harness);
  const common = first.log.copy();
  await first.write('x', 'one', 'two', 'three').replicate();
  const leader = harness.lead('n3', common);
  // Let the node store the new term first, so that the action consists of the truncation alone.
  await leader.sendHeartbeat();
  leader.write('x', 'four');
  return {
    action: () => leader.sendBatch(common.last.index),
    async followUp() {
      await leader.replicateCommitted();
      await appendFiller(leader).replicate();
    },
  };
};

/** The node takes a snapshot and compacts its log. One entry after the snapshot is not committed yet. */
function compaction(values: readonly string[]): CrashScript {
  return async (harness) => {
    const leader = harness.lead('n2', harness.peers.latestLog);
    leader.write('y', ...Array.from({ length: snapshotEntries }, () => 'two')).write('x', ...values);
    const commitIndex = leader.lastIndex;
    await appendFiller(leader).replicate();
    return {
      async action() {
        await leader.replicate(commitIndex);
        await harness.client.operate('POST', '/snapshot').catch(ignoreNoResponse);
        await takesSnapshot(harness);
      },
      followUp: () => appendFiller(leader).replicate(),
    };
  };
}

export const firstCompaction = compaction(['one']);
export const laterCompaction = compaction(Array.from({ length: largeEntries }, () => largeValue));

/** The node has committed one entry, and installs a snapshot that reaches far beyond it. It must be the first script. */
export const installSnapshot: CrashScript = async (harness) => {
  // The entry gets the snapshot's term, instead of the reverse, because the snapshot's data may contain it.
  const { lastIncludedTerm } = learnedSnapshot(harness).call;
  const entry = entryFor(harness.commands, lastIncludedTerm, { key: 'x', value: 'four' });
  await harness.lead('n3').append(entry).commit();
  const leader = leadFromSnapshot(harness);
  return {
    action: () => install(harness, leader),
    followUp: () => leader.write('y', 'one').replicateCommitted(),
  };
};

/** The node learns that n5 is removed, through a joint configuration if it uses those. */
export const removeMember: CrashScript = async (harness) => {
  const leader = await commitOneEntry(harness);
  return {
    async action() {
      if (harness.features.includes('joint'))
        await replicateConfiguration(harness, { voters: fourVoters, outgoing: fiveVoters }, { leader });
      await replicateConfiguration(harness, { voters: fourVoters }, { leader });
    },
    followUp: () => leader.write('x', 'one').replicate(),
  };
};
