import { expect, test } from '@jest/globals';
import { generatedKinds, type Plan } from '../plan.ts';
import { requireValidPlan } from '../read-plan.ts';
import { plannedFaults } from '../scenario/plan-scenarios.ts';
import { quietPhaseName } from '../scenario/planned-scenario.ts';
import type { PlanOptions, Times } from './generate-plan.ts';
import { requestedPlan } from './requested-plan.ts';
import { furtherScenarios } from './scenarios/catalogue.ts';
import { allAbilities } from './scenarios/source.ts';

const slow: Times = { heartbeatMs: 1_000, electionMs: [4_000, 9_000] };
const base: PlanOptions = { seed: 77, nodes: 3, durationMs: 60_000, kinds: generatedKinds, rate: 100 };
const all = { hasNemesisOption: false, hasTimeOption: true };
const named = { hasNemesisOption: true, hasTimeOption: true };
const kindsIn = (plan: Plan) => new Set(plannedFaults(plan).map(({ kind }) => kind));
const needsOf = ({ coverage }: Plan) => coverage.map(({ name }) => name);

test.each(generatedKinds)('even a short plan for %s has that kind, no other, and requires it', (kind) => {
  const { plan, notes } = requestedPlan({ ...base, kinds: [kind], times: slow, durationMs: 1_000 }, named);
  expect([kindsIn(plan), notes]).toEqual([new Set([kind]), []]);
  expect(needsOf(plan)).toContain(`fault:${kind}`);
});

test('a short run of all kinds requires only a partition and an election, and says so', () => {
  const { plan, notes } = requestedPlan({ ...base, durationMs: 5_000 }, all);
  expect(needsOf(plan)).toEqual(['operations-ok', 'fault:partition', 'elections']);
  expect(notes).toEqual([expect.stringContaining('--time')]);
});

test.each([14_000, 15_000, 60_000])(
  'a plan of %i ms ends with a quiet phase unless it is short',
  (durationMs) => {
    const { scenarios } = requestedPlan({ ...base, durationMs }, all).plan;
    expect(scenarios?.at(-1)?.name === quietPhaseName).toBe(durationMs >= 15_000);
  },
);

const scenariosOf = (options: Partial<PlanOptions>, isCore?: true) =>
  (requestedPlan({ ...base, ...options }, all).plan.scenarios ?? []).flatMap((each) =>
    each.isCore === isCore ? each.name : [],
  );

test('the core depends neither on the seed nor on the timeouts', () => {
  expect(scenariosOf({}, true).length).toBeGreaterThan(20);
  expect(scenariosOf({ seed: 5, times: slow }, true)).toEqual(scenariosOf({}, true));
});

test('the seed chooses the other scenarios, and five in a row have all the handwritten ones', () => {
  const chosen = [8, 9, 10, 11, 12].map((seed) => scenariosOf({ seed, nodes: 5 }));
  expect(new Set(chosen.flat()).size).toBeGreaterThan(3 * (chosen[0]?.length ?? 0));
  expect(chosen.flat()).toEqual(
    expect.arrayContaining(
      furtherScenarios(5, allAbilities).flatMap(({ name, nodesMax }) => (nodesMax === undefined ? name : [])),
    ),
  );
});

test('rejects a named kind that needs more nodes', () => {
  expect(() => requestedPlan({ ...base, nodes: 2, kinds: ['kill', 'fall-behind'] }, named)).toThrow(
    /fall-behind needs 3 /,
  );
});

test('plan validation names the invalid or inconsistent field', () => {
  const { plan } = requestedPlan(base, all);
  expect(() => requireValidPlan(plan)).not.toThrow();
  const schedule = [{ id: 'a', afterMs: -1, forMs: 1, fault: { kind: 'kill', target: 'leader' } } as const];
  expect(() => requireValidPlan({ ...plan, schedule })).toThrow('schedule.0.afterMs');
  expect(() => requireValidPlan({ ...plan, heartbeatMs: 500 })).toThrow('heartbeatMs');
});

test.each([3, 4, 5, 7])('a default plan for %i nodes is valid, and begins with a scenario', (nodes) => {
  const withoutRequests = generatedKinds.filter(
    (kind) => !['membership', 'snapshot', 'transfer'].includes(kind),
  );
  for (const kinds of [generatedKinds, withoutRequests])
    for (let seed = 0; seed < 3; seed += 1) {
      const { plan, notes } = requestedPlan({ ...base, nodes, kinds, seed }, all);
      requireValidPlan(plan);
      expect([plan.scenarios?.[0]?.name, notes]).toEqual(['partitions/isolated-leader', []]);
      expect(needsOf(plan)).not.toContain('fault:message');
    }
});

test('a round can end only its own steps', () => {
  const { plan } = requestedPlan({ ...base, kinds: [] }, named);
  const step = { afterMs: 0, forMs: 1, fault: { kind: 'kill', target: 'leader' } } as const;
  const schedule = [
    { ...step, id: 'a', round: 'one' },
    { ...step, id: 'b', round: 'other', next: [{ ends: ['a'] }] },
  ];
  expect(() => requireValidPlan({ ...plan, schedule })).toThrow('schedule.1.next');
});
