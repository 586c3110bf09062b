import { expect, test } from '@jest/globals';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import { scenarioPlan } from '../formats/plan/scenario/scenario-file.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { describePosition } from './describe-position.ts';
import { Progress } from './progress.ts';
const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1, kinds: [], rate: 1 });
const plan = scenarioPlan('# the leader crashes\nkill leader\nwrite x', 'crash.scenario', base);

test('a run names its scenario, and the line for which it has waited long', () => {
  const progress = new Progress();
  progress.phase = 'faults';
  const positions = [describePosition(plan, progress)];
  for (const stage of ['runs', 'reached'] as const) {
    progress.scenario = { name: 'crash', stage, line: 3, timeNs: 0 };
    positions.push(describePosition(plan, progress, 1e9), describePosition(plan, progress, 9e9));
  }
  expectGolden(`${positions.join('\n')}\n`, new URL('testdata/positions.golden.txt', import.meta.url));
});

test('a scenario that was left out is not counted', () => {
  const scenarios = ['a', 'b', 'c', 'd'].map((name) => ({ name, text: 'kill leader' }));
  const progress = new Progress();
  progress.phase = 'faults';
  const counts = (['skipped', 'runs', 'runs', 'skipped'] as const).map((stage, index) => {
    const value = { name: scenarios[index]?.name ?? '', stage };
    progress.see({ index, time: 0, process: 'observer', type: 'info', f: 'scenario', value });
    return /(\d) of \D*(\d)/
      .exec(describePosition({ ...plan, scenarios }, progress))
      ?.slice(1)
      .join('/');
  });
  expect(counts).toEqual([undefined, '1/3', '2/3', '2/2']);
});

test('a run without faults gives its duration, and is not said to wait', () => {
  const long = generatePlan({ seed: 1, nodes: 1, durationMs: 60_000, kinds: [], rate: 1 });
  const progress = new Progress();
  progress.phase = 'faults';
  progress.scenario = { name: long.scenarios?.[0]?.name ?? '', stage: 'runs', line: 2, timeNs: 0 };
  expect(describePosition(long, progress, 9e9)).toMatch(/\b60 s$/);
});
