/** The stage `search` on the reference node, end to end. */
import { expect, test } from '@jest/globals';
import { searchPlan } from '../formats/plan/generate/plan-shape.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { plannedFaults } from '../formats/plan/scenario/plan-scenarios.ts';
import type { FailureScreen } from '../results/report/failure-screen.ts';
import { referencePlanLimits } from '../sim/simulator/reference-simulator.ts';
import { folder, latest, raftLab } from './testdata/command-line.ts';

test('verify shrinks the plan of a failed seed, its replay repeats the run exactly, and its scenario fails', async () => {
  const cwd = await folder();
  const verified = await raftLab(
    ['verify', '--mutant', 'votes-for-any-log', '--stage', 'search', '--json'],
    cwd,
  );
  expect(verified.exitCode).toBe(1);
  const { failure, findings } = JSON.parse(verified.stdout) as {
    failure: FailureScreen;
    findings: { scenario: string }[];
  };
  const plan = JSON.parse(await latest(cwd, 'plan.json')) as Plan;
  const whole = searchPlan(referencePlanLimits(plan.seed), plan.seed);
  expect(plannedFaults(plan).length).toBeLessThan(plannedFaults(whole).length / 2);
  expect(failure.faults?.length).toBeGreaterThan(0);

  const files = () => Promise.all(['history.jsonl', 'nodes/messages.jsonl'].map((file) => latest(cwd, file)));
  const recorded = await files();
  const replay = failure.links.find(([label]) => label === 'replay')?.[1] ?? '';
  expect(await raftLab(replay.split(' ').slice(-2), cwd)).toMatchObject({ exitCode: 1 });
  expect(await files()).toEqual(recorded);

  expect(await raftLab(['replay', findings[0]?.scenario ?? ''], cwd)).toMatchObject({ exitCode: 1 });
  expect(JSON.parse(await latest(cwd, 'results.json'))).toMatchObject({
    cluster: 'sim',
    scenarios: [{ name: 'failed' }],
  });
});
