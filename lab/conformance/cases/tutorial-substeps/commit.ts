/** The substeps of step 2.1. */
import { carriesEntries, isAppend } from '../../harness/calls.ts';
import { valueIn } from '../../harness/client.ts';
import type { Harness } from '../../harness/harness.ts';
import { advice } from '../../harness/outcome.ts';
import type { ClientOutcome } from '../../../run/client/outcome.ts';
import { expectSoon, expectStatus, type SubstepDefinition } from './substep.ts';

/** Also gives a leader that starts with a no-op the time to commit it. */
async function elect(harness: Harness): Promise<void> {
  await harness.electNode();
  await harness.time.wait(2 * harness.heartbeatMs);
}

/** Sends a write to the new leader, and returns its index once all peers have it. */
async function replicateWrite(harness: Harness): Promise<number> {
  const { peers, client } = harness;
  await elect(harness);
  const index = peers.latestLog.last.index + 1;
  void client.write('x', 'one');
  const lacking = (): string | undefined => peers.voters.find((peer) => !peers.has(peer, index));
  await expectSoon(
    harness,
    `entry ${index} on every peer after a write`,
    () => lacking() === undefined,
    () =>
      peers.rpcsSince(0).some(carriesEntries)
        ? `${lacking()} did not get it, or had to reject it`
        : 'n1 sent no entries',
  );
  return index;
}

async function expectAdvance(harness: Harness, field: 'prevLogIndex' | 'leaderCommit'): Promise<void> {
  const index = await replicateWrite(harness);
  const latest = (): number => harness.peers.rpcsSince(0).findLast(isAppend)?.[field] ?? 0;
  await expectSoon(
    harness,
    `a heartbeat with ${field} ${index}, because all peers have acknowledged entry ${index}`,
    () => latest() >= index,
    () => `n1 still sends ${latest()}`,
  );
}

function describeResponse(outcome: ClientOutcome): string {
  if (outcome.type === 'ok') return `n1 returned ${JSON.stringify(valueIn(outcome))}`;
  return outcome.error === 'timeout'
    ? 'the client is still waiting'
    : `the client got the error "${outcome.error}"`;
}

async function completeWrite(harness: Harness): Promise<void> {
  await elect(harness);
  const outcome = await harness.client.write('x', 'one');
  if (outcome.type !== 'ok')
    throw advice(outcome, 'a response to the committed write', describeResponse(outcome));
}

export const commitSubsteps: readonly SubstepDefinition[] = [
  {
    title: 'Keep a log',
    name: 'appends-write',
    rule: 'leader-serves',
    says: 'A leader appends a write to its log.',
    async run(harness) {
      await elect(harness);
      void harness.client.write('x', 'one');
      await expectStatus(
        harness,
        'an entry in the leader’s log after a write',
        ({ lastLogIndex = 0 }) => lastLogIndex > 0 || harness.peers.rpcsSince(0).some(carriesEntries),
        ({ lastLogIndex }) => `n1 reports ${lastLogIndex === undefined ? 'no lastLogIndex' : 'an empty log'}`,
      );
    },
  },
  {
    title: 'Send the entry',
    name: 'sends-entry',
    rule: 'leader-serves',
    says: 'A leader sends a new entry to every peer.',
    async run(harness) {
      await replicateWrite(harness);
    },
  },
  {
    title: 'Track acknowledgements',
    name: 'tracks-acknowledgements',
    rule: 'leader-serves',
    says: 'A leader continues after the entries that a peer has acknowledged.',
    run: (harness) => expectAdvance(harness, 'prevLogIndex'),
  },
  {
    title: 'Commit with a majority',
    name: 'advances-commit',
    rule: 'commits-what-quorum-holds',
    says: 'A leader commits an entry that a majority has, and reports that in leaderCommit.',
    run: (harness) => expectAdvance(harness, 'leaderCommit'),
  },
  {
    title: 'Apply and respond',
    name: 'responds-to-write',
    rule: 'leader-serves',
    says: 'A leader applies a committed write, and responds to its client.',
    run: completeWrite,
  },
  {
    title: 'Serve a read',
    name: 'serves-read',
    rule: 'leader-serves',
    says: 'A read returns the value that was written.',
    async run(harness) {
      await completeWrite(harness);
      const outcome = await harness.client.read('x');
      if (valueIn(outcome) !== 'one')
        throw advice(outcome, 'the value "one" for a read of x', describeResponse(outcome));
    },
  },
];
