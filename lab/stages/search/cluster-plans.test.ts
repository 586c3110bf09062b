import { expect, test } from '@jest/globals';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { features } from '../../formats/plan/features.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { clusterPlans } from './cluster-plans.ts';

const optional = ['message', 'fall-behind', 'membership', 'snapshot', 'transfer'];

test.each([
  [[], { features: new Set(features) }],
  [['fall-behind', 'membership', 'snapshot', 'transfer'], { features: new Set(['rpc'] as const) }],
  [['message'], { features: new Set(features), captureSkipped: { reason: 'no route', remedy: '' } }],
])('exactly the unsupported faults %j are left out and reported', async (unsupported: string[], probe) => {
  const { planOf, skippedFaults } = await clusterPlans(nodeSpec({}), probe);
  const steps = Array.from({ length: 100 }, (_, seed) => planOf(seed))
    // A handwritten opening keeps its optional lines, which then do nothing.
    .filter(
      ({ scenarios }) =>
        !unsupported.includes('message') || scenarios?.[0]?.text.includes('begins with') === false,
    )
    .flatMap(plannedFaults);
  expect(optional.filter((kind) => steps.every((fault) => fault.kind !== kind))).toEqual(unsupported);
  expect(skippedFaults.map(({ name }) => name)).toEqual(unsupported);
});
