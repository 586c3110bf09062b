/** Fuzzing with real processes: searches and shrinks many seeds in real time. */
import { mkdtempSync, rmSync, existsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { nodeSpec } from '../../../cluster/node-spec.ts';
import { referencedRun } from '../../../results/run-store/run-reference.ts';
import { buildNode } from '../../../prepare/build-node.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { retryIf, retryTest } from '../../../support/testing/retry-test.ts';
import { fuzzStage } from './fuzz-stage.ts';
import type { FuzzSummary } from './fuzz-summary.ts';
import { testbedOf } from '../../../stages/testbed/testbed-of.ts';

/** For a search that ends at its first failure. */
const searchMsMax = 300_000;
/** A bug that an episode with one voter, and so without messages, cannot show. */
const betweenNodes = 'counts-itself-twice';

const out = mkdtempSync(join(tmpdir(), 'raft-lab-fuzz-'));
const file = join(out, 'small-test.json');
afterAll(() => rmSync(out, { recursive: true }));

async function fuzz(ms: number, mutant?: string, context?: Partial<StageContext>): Promise<FuzzSummary> {
  const node = await buildNode(nodeSpec({ cluster: 'process', mutant }));
  return fuzzStage(await testbedOf(node), { out, signal: new AbortController().signal, ...context }, out, {
    ms,
    firstSeed: 1,
  });
}

test('the reference node passes, and its messages are checked', () =>
  retryTest(3, async () => {
    const summary = await fuzz(60_000);
    expect(summary).toMatchObject({ failure: undefined, skippedFaults: [] });
    retryIf(!('examined' in summary && 'peerMessages' in summary.examined), JSON.stringify(summary));
  }));

test('fuzzing that is interrupted before its first run is no pass', async () => {
  expect(await fuzz(searchMsMax, undefined, { signal: AbortSignal.abort() })).toHaveProperty('skipped');
});

test('a failure can be replayed, even if its shrinking is interrupted', async () => {
  const interrupt = new AbortController();
  const { failure } = await fuzz(searchMsMax, betweenNodes, {
    signal: interrupt.signal,
    logLine: (_, kind) => kind === 'progress' && interrupt.abort(),
  });
  expect(failure).toMatchObject({ isUnconfirmed: true, run: `seed-${failure?.seed}` });
  expect(failure?.transcript).not.toEqual([]);
  expect(existsSync(`${await referencedRun(file)}/plan.json`)).toBe(true);
});
