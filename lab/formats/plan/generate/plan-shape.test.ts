import { expect, test } from '@jest/globals';
import { restartsNodes, type Plan } from '../plan.ts';
import { contradictions } from '../read-plan.ts';
import { episodeOf, plannedFaults } from '../scenario/plan-scenarios.ts';
import { searchPlan, simulatedLimits, type PlanLimits, type PlanShape } from './plan-shape.ts';

const plansOf = (shape: PlanShape, limits: Partial<PlanLimits> = {}, length = 20): Plan[] =>
  Array.from({ length }, (_, seed) => searchPlan({ ...simulatedLimits, ...limits }, seed, shape));

const textOf = (plans: Plan[]): string => plans.map(({ scenarios }) => scenarios?.[0]?.text).join('');

test.each([1, 2, 3, 15])('an episode for %s nodes is valid, and ends by watching the leader', (nodes) => {
  for (const plan of plansOf({ nodes })) {
    expect(contradictions(plan)).toEqual([]);
    expect(plan.voters).toHaveLength(nodes);
    expect(episodeOf(plan)?.actions.at(-1)).toMatchObject({ kind: 'quiet', stableMs: 900 });
  }
});

test('the seed determines the plan, and chooses three to five voters', () => {
  expect(plansOf({})).toEqual(plansOf({}));
  expect(new Set(plansOf({}).map(({ voters }) => voters.length))).toEqual(new Set([3, 4, 5]));
});

test.each(simulatedLimits.kinds)('the faults can be limited to %s', (kind) => {
  const faults = plansOf({ kinds: [kind] }).flatMap(plannedFaults);
  expect(new Set(faults.map((fault) => fault.kind))).toEqual(new Set([kind]));
});

test('a network without duplicates repeats no message', () => {
  expect(textOf(plansOf({}))).toContain('try repeat');
  expect(textOf(plansOf({}, { duplicates: false }))).not.toContain('try repeat');
});

test('a shape leaves out what later labs teach', () => {
  const plans = plansOf({ without: ['restarts', 'snapshot', 'joint'] }, {}, 50);
  expect(plans.flatMap(plannedFaults).filter(restartsNodes)).toEqual([]);
  expect(textOf(plans)).not.toMatch(/^try (restart|snapshot|fall-behind)/m);
  expect(new Set(textOf(plans).match(/compact every.*/g))).toEqual(new Set(['compact every 1000000']));
  expect(plans.filter((plan) => episodeOf(plan)?.changesJointly)).toEqual([]);
});

test('a longer duration gives more lines', () => {
  const lengthFor = (durationMs: number): number => textOf(plansOf({ durationMs }, {}, 5)).length;
  expect(lengthFor(60_000)).toBeGreaterThan(5 * lengthFor(4_000));
});
