import { expect, test } from '@jest/globals';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { requireValidPlan } from '../../formats/plan/read-plan.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { generatedRun } from './plan-run.ts';
import { steadyPlan } from './steady-plan.ts';

test('the short plan keeps the load, and the faults that move all the data', async () => {
  const { plan } = await generatedRun(nodeSpec({}), { seed: 1 });
  const short = steadyPlan(plan);
  requireValidPlan(short);
  expect(short.workload).toEqual(plan.workload);
  expect(short.scenarios).toHaveLength(8);
  expect(short.schedule).toEqual([]);
  expect(plannedFaults(short).map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['fall-behind', 'membership', 'kill', 'power-cut']),
  );
});
