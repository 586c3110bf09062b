/** Tests the staged runner with stages that only return a result. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { withReruns } from './last-failure.ts';
import { runStages } from './run-stages.ts';
import { inconclusiveStage, skippedStage, type Stage, type StageResult } from './stage.ts';

const passed: StageResult = { outcome: 'passed', exitCode: 0, summary: '3 checks passed', notTested: [] };
const stuck: StageResult = {
  outcome: 'failed',
  exitCode: 2,
  summary: 'stuck',
  failed: 'recovers',
  notTested: [],
};
const skipped = skippedStage('skipped', { reason: 'the node has no rpc', remedy: 'Add rpc.' });
const inconclusive = inconclusiveStage({ verdict: 'undecided', headline: 'Too slow.', links: [] });

let printed: string;
beforeEach(() => {
  printed = '';
  jest.spyOn(performance, 'now').mockReturnValue(0);
  jest.spyOn(process.stdout, 'write').mockImplementation((text) => Boolean((printed += String(text))));
});
afterEach(() => void jest.restoreAllMocks());

/** Returns the exit code, and how many stages ran. `onRun` can interrupt the command. */
async function run(results: readonly StageResult[], onRun?: (interrupt: AbortController) => void) {
  const interrupt = new AbortController();
  let ran = 0;
  const stages = results.map((result): Stage => ({
    name: result.outcome,
    run() {
      ran += 1;
      onRun?.(interrupt);
      return Promise.resolve(result);
    },
  }));
  const options = {
    title: 'Verifying',
    json: false,
    rerun: 'verify',
    afterPass: [],
    signal: interrupt.signal,
  };
  return [(await runStages(stages, options)).exitCode, ran];
}

test.each([
  ['a failure ends the command with its exit code', [passed, stuck, passed], [2, 2]],
  ['a skipped stage does not stop the later ones', [skipped, passed], [0, 2]],
  [
    'a skipped stage that the user asked for is no pass',
    [{ ...skipped, exitCode: 3 as const }, passed],
    [3, 2],
  ],
  ['an inconclusive stage is no pass', [inconclusive, passed], [3, 2]],
  ['a failure outranks an earlier inconclusive stage', [inconclusive, stuck], [2, 2]],
  ['a stage can block the later ones', [{ ...inconclusive, blocks: true }, stuck], [3, 1]],
])('%s', async (_name, results, expected) => {
  expect(await run(results)).toEqual(expected);
});

test('an interrupted stage is no pass, but keeps a failure that it had found', async () => {
  expect(await run([passed, passed], (interrupt) => interrupt.abort())).toEqual([3, 1]);
  expect(await run([stuck, passed], (interrupt) => interrupt.abort())).toEqual([2, 1]);
});

test('a pass lists what was not tested', async () => {
  const notTested = ['a', 'b', 'c', 'd'].map((what) => ({
    what,
    reason: 'no snapshots',
    remedy: 'Add them.',
  }));
  await run([{ ...passed, notTested }, skipped]);
  expectGolden(
    stripVTControlCharacters(printed),
    new URL('../testdata/stages-passed.golden.txt', import.meta.url),
  );
});

test('a pass does not hide the failures that were expected', async () => {
  expect(await run([{ ...passed, expectedFailures: 2 }, passed])).toEqual([0, 2]);
  expectGolden(
    stripVTControlCharacters(printed),
    new URL('../testdata/stages-expected.golden.txt', import.meta.url),
  );
});

test('a run that failed is repeated first with its seed, until it passes', async () => {
  const out = await mkdtemp(join(tmpdir(), 'raft-lab-reruns-'));
  const { signal } = new AbortController();
  const call = async (cluster: StageResult, cmd = './mine') => {
    const calls: unknown[] = [];
    const stages = Object.entries({ api: passed, cluster }).map(([name, result]) => ({
      name,
      run: (_: unknown, seed?: number) => Promise.resolve(result).finally(() => calls.push([name, seed])),
    }));
    const record = nodeRecord({ cmd }, { kind: 'process' }, {});
    for (const stage of await withReruns({ out, record, signal }, stages)) await stage.run(() => undefined);
    return calls[0];
  };
  expect(await call({ ...stuck, seed: 7 })).toEqual(['api', undefined]);
  expect(await call(passed, './theirs')).toEqual(['api', undefined]);
  expect(await call(inconclusive)).toEqual(['cluster', 7]);
  expect(await call(passed)).toEqual(['cluster', 7]);
  expect(await call(passed)).toEqual(['api', undefined]);
  await rm(out, { recursive: true });
});
