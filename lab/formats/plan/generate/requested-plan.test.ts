import { expect, test } from '@jest/globals';
import type { PlanOptions, Times } from './generate-plan.ts';
import { generatedKinds, type Plan } from '../plan.ts';
import { requireValidPlan } from '../read-plan.ts';
import { requestedPlan } from './requested-plan.ts';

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
  expect(requestedPlan(base, { ...all, hasTimeOption: false })).toMatchObject({
    plan: { durationMs: 60_000 },
    notes: [],
  });
  const { plan, notes } = requestedPlan({ ...base, times: slow }, { ...all, hasTimeOption: false });
  expect(kindsIn(plan)).toEqual(new Set([...generatedKinds, 'message', 'quiet']));
  expect(notes).toEqual([expect.stringContaining(`${plan.durationMs / 1_000} s`)]);
  expect(requestedPlan({ ...base, times: slow, durationMs: plan.durationMs }, all).plan).toEqual(plan);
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

test.each([3, 4, 5, 7])(
  'a default plan for %i nodes is valid, begins with a round, and has every kind',
  (nodes) => {
    const withoutRequests = generatedKinds.filter(
      (kind) => !['membership', 'snapshot', 'transfer'].includes(kind),
    );
    for (const kinds of [generatedKinds, withoutRequests])
      for (let seed = 0; seed < 10; seed += 1) {
        const { plan, notes } = requestedPlan({ ...base, nodes, kinds, seed }, all);
        requireValidPlan(plan);
        expect([plan.schedule[0]?.round, notes]).toEqual(['isolated-leader', []]);
        expect(needsOf(plan)).not.toContain('fault:message');
      }
  },
);

test('a round can end only its own steps', () => {
  const { plan } = requestedPlan(base, all);
  const schedule = plan.schedule.map((step, i) => (i === 0 ? { ...step, round: 'other' } : step));
  expect(() => requireValidPlan({ ...plan, schedule })).toThrow('schedule.2.next');
});
