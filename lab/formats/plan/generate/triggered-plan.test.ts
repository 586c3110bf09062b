import { expect, test } from '@jest/globals';
import { features } from '../features.ts';
import { generatedKinds, planSchema } from '../plan.ts';
import { contradictions } from '../read-plan.ts';
import { generateTriggeredPlan, type TriggeredPlanOptions } from './triggered-plan.ts';

const plansOf = (options: Partial<TriggeredPlanOptions>, length = 20) =>
  Array.from({ length }, (_, seed) => generateTriggeredPlan({ seed, features, ...options }));
const faultsOf = (...args: Parameters<typeof plansOf>) =>
  plansOf(...args).flatMap(({ schedule }) => schedule.map(({ fault }) => fault));

test.each([undefined, 1, 2, 15])('a plan for %s nodes is valid, also without some of its steps', (nodes) => {
  for (const plan of plansOf({ nodes })) {
    expect(contradictions(planSchema.parse(plan))).toEqual([]);
    expect(contradictions({ ...plan, schedule: plan.schedule.filter((_, i) => i % 3 === 1) })).toEqual([]);
    expect(plan.schedule.at(-1)?.fault.kind).toBe('quiet');
  }
});

test('the seed determines the plan, and chooses three to five voters', () => {
  expect(plansOf({})).toEqual(plansOf({}));
  expect(new Set(plansOf({}).map(({ voters }) => voters.length))).toEqual(new Set([3, 4, 5]));
});

test.each([...generatedKinds, 'message'] as const)('a plan can be limited to %s', (kind) => {
  expect(new Set(faultsOf({ kinds: [kind], rounds: 1 }, 1).map((fault) => fault.kind))).toEqual(
    new Set([kind, 'quiet']),
  );
});

test('a plan has only faults that the nodes and their network support', () => {
  const names = (options: Partial<TriggeredPlanOptions>) =>
    faultsOf(options).map((fault) => (fault.kind === 'message' ? fault.how : fault.kind));
  const optional = ['repeat', 'membership', 'transfer', 'snapshot'];
  expect(names({})).toEqual(expect.arrayContaining(optional));
  expect(names({ features: ['rpc'], duplicates: false }).filter((name) => optional.includes(name))).toEqual(
    [],
  );
});
