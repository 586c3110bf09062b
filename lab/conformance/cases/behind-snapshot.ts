/** Repeats the test cases about the log on a node that has compacted it, so that an index is no longer a position. */
import { fillerWrite } from '../harness/commands.ts';
import { takesSnapshot } from '../harness/controls.ts';
import type { Harness } from '../harness/harness.ts';
import type { HandwrittenCase } from '../harness/test-case.ts';

/** One test case for each way in which a node looks up, appends, truncates, persists or applies entries. */
const repeated = new Set([
  'gap-refused',
  'other-term-before-refused',
  'conflict-replaced',
  'entries-before-conflict-stay',
  'late-append-deletes-nothing',
  'repeated-entries-appended-once',
  'commits-known-entries-only',
  'applied-in-order',
  'shorter-log-loses',
  'newer-last-term-wins',
  'equal-log-gets-vote',
  'candidate-tells-its-log',
  'log-survives-restart',
  'own-entries-survive-restart',
  'state-survives-restart',
  'replaced-entries-stay-away',
  'two-of-five-commit-nothing',
  'own-term-commits-earlier',
  'replaced-write-not-acknowledged',
  'no-read-before-own-entry',
  'status-shows-log',
  'follower-led-back',
  'conflicting-follower-led-back',
  'row-of-refusals-led-back',
  'replaced-configuration-not-in-force',
  'configuration-survives-restart',
]);

/** More than these test cases append, so that an index which is used as a position is beyond the log. */
const compactedEntries = 12;

export function behindSnapshot(cases: readonly HandwrittenCase[]): HandwrittenCase[] {
  return cases
    .filter(({ name }) => repeated.has(name))
    .map(({ reports: _, withoutWrites: __, ...testCase }) => ({
      ...testCase,
      name: `${testCase.name}-behind-snapshot`,
      part: testCase.part === 'membership' ? 'membership' : 'snapshots',
      says: `${testCase.says} That also holds behind a snapshot.`,
      needs: ['snapshot', ...(testCase.needs ?? [])],
      sendsNoSnapshot: true,
      async run(harness) {
        await compactSharedEntries(harness);
        await testCase.run(harness);
      },
    }));
}

/** Commits entries with which every log of the test case then starts, and lets the node compact them. */
async function compactSharedEntries(harness: Harness): Promise<void> {
  await harness.peers.whileIsolated(async () => {
    const values = Array.from({ length: compactedEntries }, () => fillerWrite.value);
    const leader = await harness
      .lead('n2')
      .write(fillerWrite.key, ...values)
      .commit();
    // A node may apply entries in the background.
    await harness.time.wait(harness.heartbeatMs);
    await harness.client.operate('POST', '/snapshot');
    const index = await takesSnapshot(harness);
    if (index > 0) harness.judge.event(`n1 has compacted its log up to entry ${index}`);
    harness.commands = { ...harness.commands, first: leader.log.since(1) };
    harness.stopLeader();
  });
  harness.evidence.reset();
}
