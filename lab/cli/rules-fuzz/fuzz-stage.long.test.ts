/** Fuzzing with real processes. */
import { afterAll, expect, test } from '@jest/globals';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { readReproducer } from '../../conformance/reproducer/reproducer.ts';
import { referencedRun } from '../../conformance/reproducer/run-reference.ts';
import { buildNode } from '../../prepare/build-node.ts';
import { isNightly } from '../../support/testing/nightly.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import type { StageContext } from '../../stages/stage.ts';
import { fuzzStage } from './fuzz-stage.ts';
import type { FuzzSummary } from './fuzz-summary.ts';

const limitMs = 600_000;
const out = mkdtempSync(join(tmpdir(), 'raft-lab-fuzz-'));
const file = join(out, 'small-test.json');
afterAll(() => rmSync(out, { recursive: true }));

async function fuzz(ms: number, mutant?: string, context?: Partial<StageContext>): Promise<FuzzSummary> {
  const node = await buildNode(nodeSpec({ cluster: 'process', mutant }));
  return fuzzStage(node, { out, signal: new AbortController().signal, ...context }, out, {
    ms,
    firstSeed: 1,
  });
}

test(
  'the reference node passes, under faults that its messages trigger',
  () =>
    retryTest(3, async () => {
      const summary = await fuzz(isNightly ? 60_000 : 4_000);
      expect(summary).toMatchObject({ failure: undefined, skippedFaults: [] });
      retryIf(!('examined' in summary && 'stepsAtEvents' in summary.examined), JSON.stringify(summary));
    }),
  limitMs,
);

test('fuzzing that is interrupted before its first run is no pass', async () => {
  expect(await fuzz(limitMs, undefined, { signal: AbortSignal.abort() })).toHaveProperty('skipped');
});

test(
  'a failure can be replayed, even if its shrinking is interrupted',
  async () => {
    const interrupt = new AbortController();
    const { failure } = await fuzz(limitMs / 2, 'forgets-log', {
      signal: interrupt.signal,
      logLine: (_, kind) => kind === 'progress' && interrupt.abort(),
    });
    expect(failure).toMatchObject({ isUnconfirmed: true, run: `seed-${failure?.seed}` });
    expect(failure?.transcript).not.toEqual([]);
    expect(existsSync(`${await referencedRun(file)}/plan.json`)).toBe(true);
  },
  limitMs,
);

if (isNightly)
  test(
    'a failure is shrunk to a reproducer',
    () =>
      retryTest(3, async () => {
        const { failure } = await fuzz(limitMs / 2, 'forgets-log');
        // In real time, a plan can fail by luck, and none of the smaller ones then fails again.
        retryIf(failure?.run === `seed-${failure?.seed}`, 'no smaller plan failed');
        expect(failure?.run).toContain('shrunk');
        expect((await readReproducer(file)).steps).not.toEqual([]);
      }),
    3 * limitMs,
  );
