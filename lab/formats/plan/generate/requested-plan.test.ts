import { expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import { parseScenario } from '../../../scenario/parse-scenario.ts';
import { generatedKinds, type Plan } from '../plan.ts';
import { requireValidPlan } from '../read-plan.ts';
import { staggeredKills } from './fault-templates.ts';
import { scheduleOf, type PlanOptions, type Times } from './generate-plan.ts';
import { requestedPlan } from './requested-plan.ts';
import { furtherScenarios, shuffledPairs } from './scenarios/catalogue.ts';
import { allAbilities } from './scenarios/source.ts';

const slow: Times = { heartbeatMs: 1_000, electionMs: [4_000, 9_000] };
const base: PlanOptions = { seed: 77, nodes: 3, durationMs: 60_000, kinds: generatedKinds, rate: 100 };
const all = { hasNemesisOption: false, hasTimeOption: true };
const named = { hasNemesisOption: true, hasTimeOption: true };
const kindsIn = ({ schedule }: Plan) => new Set(schedule.map(({ fault }) => fault.kind));
const needsOf = ({ coverage }: Plan) => coverage.map(({ name }) => name);

test.each([
  ['the default times', undefined, 2_000],
  ['a slow system', slow, 20_000],
])(
  'with %s, a named kind that does not fit is still required, and fits the suggested time',
  (_, times, durationMs) => {
    const wanted: PlanOptions = { ...base, kinds: ['pause', 'kill'], times, durationMs };
    const { plan, notes } = requestedPlan(wanted, named);
    expect(kindsIn(plan)).not.toContain('pause');
    expect(needsOf(plan)).toContain('fault:pause');
    const seconds = Number(/--time (\d+)/.exec(notes.join())?.[1]);
    for (const seed of [77, 78, 79]) {
      const longer = requestedPlan({ ...wanted, seed, durationMs: seconds * 1_000 }, named);
      expect([kindsIn(longer.plan), longer.notes]).toEqual([
        new Set([...wanted.kinds, ...(seconds >= 15 ? ['quiet'] : [])]),
        [],
      ]);
    }
  },
);

test('a short run of all kinds requires only its scheduled faults, unless it has none', () => {
  const short = requestedPlan({ ...base, durationMs: 5_000 }, all);
  expect(needsOf(short.plan)).not.toContain('fault:fall-behind');
  expect(short.notes).toEqual([expect.stringContaining('--time')]);
  const { plan } = requestedPlan({ ...base, durationMs: 3_000, times: slow }, all);
  expect(plan.schedule).toEqual([]);
  expect(needsOf(plan)).toContain('fault:partition');
});

test('the default duration is extended only for a slow system, and gives the same plan as that --time', () => {
  expect(requestedPlan(base, { ...named, hasTimeOption: false })).toMatchObject({
    plan: { durationMs: 60_000 },
    notes: [],
  });
  const { plan, notes } = requestedPlan({ ...base, times: slow }, { ...named, hasTimeOption: false });
  expect(kindsIn(plan)).toEqual(new Set([...generatedKinds, 'quiet']));
  expect(notes).toEqual([expect.stringContaining(`${plan.durationMs / 1_000} s`)]);
  expect(requestedPlan({ ...base, times: slow, durationMs: plan.durationMs }, named).plan).toEqual(plan);
});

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

test('every state is valid with each of its faults', () => {
  for (const abilities of [allAbilities, { ...allAbilities, contract: false, spares: false }])
    for (const { name, text } of shuffledPairs(3, abilities, seededRandom(1)).flat())
      expect(parseScenario(text, { file: name }).actions.at(-1)?.kind).toBe('read-back');
});

test('rejects a named kind that needs more nodes', () => {
  expect(() => requestedPlan({ ...base, nodes: 2, kinds: ['kill', 'fall-behind'] }, named)).toThrow(
    /fall-behind needs 3 /,
  );
});

test('plan validation names the invalid or inconsistent field', () => {
  const { plan } = requestedPlan(base, all);
  expect(() => requireValidPlan(plan)).not.toThrow();
  const schedule = plan.schedule.map((step) => ({ ...step, afterMs: -1 }));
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
  const { plan } = requestedPlan(base, named);
  const schedule = scheduleOf([staggeredKills.generate(seededRandom(1))]).map((step, i) =>
    i === 0 ? { ...step, round: 'other' } : step,
  );
  expect(() => requireValidPlan({ ...plan, schedule })).toThrow('schedule.2.next');
});
