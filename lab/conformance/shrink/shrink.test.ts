/** From failed runs in virtual time to small tests. */
import { expect, test } from '@jest/globals';
import { examinedOf } from '../testdata/examined.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { loneSimulatedNode } from '../../sim/rules.ts';
import { simulate } from '../../sim/sim-run.ts';
import { failedRun } from './failed-run.ts';
import { candidatesOf, findReproducer } from './find-reproducer.ts';
import { shrink, type BrokenPlay } from './shrink.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestResult } from '../runner/test-result.ts';
import { TestRunner } from '../runner/test-runner.ts';
import { stepsCase } from '../steps/steps-case.ts';
import type { Step } from '../steps/steps.ts';

const run = { seed: 1, nodes: 5, durationMs: 20_000, rate: 100, blackBox: true, overheard: true };

test.each([
  ['votes-for-any-log', 'votes-for-newer-logs', 3],
  ['stale-reads', 'answers', 5],
])('a run of %s becomes a few steps', async (name, mistake, stepsMax) => {
  const mutant = mutantNamed(name);
  const { judgement } = await simulate(run, mutant);
  const failed = failedRun(judgement);
  if (typeof failed === 'string') throw new Error(failed);
  await using runner = new TestRunner({ open: loneSimulatedNode({ seed: 2, mutant }) });
  const found = await findReproducer(candidatesOf(failed), {
    play: (test) => runner.run(stepsCase(test, { pairs: 40, requests: 60 }), { confirms: false }),
    atATime: 1,
  });
  expect(found?.play.rule).toBe(mistake);
  expect(found?.whole).toBeGreaterThan(20);
  expect(found?.steps.length).toBeLessThanOrEqual(stepsMax);
});

test('a run that passed has nothing to shrink', async () => {
  const { judgement } = await simulate({ ...run, durationMs: 5_000 });
  expect(failedRun(judgement)).toBe('the run did not fail');
});

const testCase = stepsCase({ voters: 5, snapshotEntries: 8, steps: [] });
const broken = (steps: number): BrokenPlay => ({
  ...{
    ms: 1,
    transcript: [],
    testCase,
    outcome: 'failed',
    rule: 'answers',
    expected: '',
    seen: 'a lost write',
    isTimingIndependent: true,
    stepsRun: steps,
  },
});
const kept: TestResult<CheckName> = {
  ms: 1,
  transcript: [],
  testCase,
  outcome: 'passed',
  examined: examinedOf({ peerMessages: 1 }),
};
const steps = (...all: Step['do'][]): readonly Step[] => all.map((name) => ({ do: name }) as Step);

test('every step that is left is needed, and those after the mistake are not', async () => {
  const all = steps('wait', 'late', 'stall', 'snapshot', 'wait', 'restart', 'late', 'wait');
  const found = await shrink(
    { steps: all, play: broken(all.length) },
    {
      atATime: 4,
      play: (some) => {
        const stalled = some.findIndex((step) => step.do === 'stall');
        const restarted = some.findLastIndex((step) => step.do === 'restart');
        return Promise.resolve(stalled >= 0 && restarted > stalled ? broken(restarted + 1) : kept);
      },
    },
  );
  expect(found?.steps).toEqual(steps('stall', 'restart'));
});

test('steps that fail only now and then are no test', async () => {
  let plays = 0;
  const all = steps('wait', 'late');
  const play = () => Promise.resolve((plays += 1) % 3 > 0 ? broken(2) : kept);
  expect(await shrink({ steps: all, play: broken(2) }, { atATime: 2, play })).toBeUndefined();
});

test('a mistake that needs no step is shrunk to none, and that ends', async () => {
  const all = steps('wait', 'late', 'wait', 'stall');
  const play = (): Promise<TestResult<CheckName>> => Promise.resolve(broken(0));
  const found = await shrink({ steps: all, play: broken(all.length) }, { atATime: 2, play });
  expect(found?.steps).toEqual([]);
});
