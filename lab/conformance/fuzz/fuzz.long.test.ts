/**
 * Fuzzing with real processes: a correct node never fails, and mutants are caught. Shrinking has a time limit,
 * so the size of a reproducer depends on the machine's load. fuzz.test.ts checks the size in virtual time.
 */
import { expect, test } from '@jest/globals';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { buildNode } from '../../prepare/build-node.ts';
import { nodesAtATime } from '../runner/test-node.ts';
import { NodeLauncher } from '../runner/node-launcher.ts';
import { suiteFailure } from '../report/suite-failure.ts';
import { fuzz, type FuzzResult } from './fuzz.ts';
import { isNightly } from '../../support/testing/nightly.ts';

const limitMs = 600_000;

async function search(ms: number, mutant?: string): Promise<FuzzResult> {
  const node = await buildNode(nodeSpec({ cluster: 'process', mutant }));
  const interrupted = new AbortController().signal;
  await using nodes = await NodeLauncher.prepare(node);
  const options = { firstSeed: 1, atATime: nodesAtATime(node), record: undefined, interrupted };
  return await fuzz(nodes, { ...options, signal: AbortSignal.timeout(ms) });
}

test(
  'the reference node passes',
  async () => {
    const { summary, reproducer } = await search(isNightly ? 60_000 : 15_000);
    expect(summary.failure).toBeUndefined();
    expect(summary.passed).toBeGreaterThan(0);
    expect(reproducer).toBeUndefined();
  },
  limitMs,
);

if (isNightly)
  test(
    'a node that votes for any log is caught',
    async () => {
      const { reproducer } = await search(limitMs / 2, 'votes-for-any-log');
      expect(reproducer).toMatchObject({ mistake: 'votes-for-newer-logs' });
    },
    limitMs,
  );

if (isNightly)
  test(
    'a leader that serves stale reads is caught',
    async () => {
      const { summary, reproducer } = await search(limitMs / 2, 'stale-reads');
      expect(reproducer).toMatchObject({ mistake: 'answers' });
      expect(reproducer?.steps.map((step) => step.do)).toContain('elect');
      const screen = suiteFailure({ results: [], command: 'raft-lab rules', fuzz: summary });
      expect(screen?.headline).toContain(reproducer?.seen);
      expect(screen?.steps?.map(({ text }) => text)).toEqual(summary.failure?.steps);
    },
    limitMs,
  );
