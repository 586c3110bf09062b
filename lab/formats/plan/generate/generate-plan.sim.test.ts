import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { generatePlan, possibleKinds, type PlanOptions, type Times } from './generate-plan.ts';
import { generatedKinds as kinds, planSchema, type FaultKind } from '../plan.ts';
import { contradictions } from '../read-plan.ts';

const base: PlanOptions = { seed: 1, nodes: 5, durationMs: 60_000, kinds, rate: 400 };

const options = fc.record({
  seed: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
  nodes: fc.integer({ min: 1, max: 9 }),
  durationMs: fc.integer({ min: 1_000, max: 300_000 }),
  kinds: fc.subarray(kinds),
  rate: fc.constant(400),
});

describe('a generated plan', () => {
  test('is the same for the same options, and differs for another seed', () => {
    expect(generatePlan(base)).toEqual(generatePlan(base));
    expect(generatePlan(base).schedule).not.toEqual(generatePlan({ ...base, seed: 2 }).schedule);
  });

  test('is valid and consistent for any options', () => {
    fc.assert(
      fc.property(options, (generated) => {
        const plan = generatePlan(generated);
        expect(planSchema.parse(plan)).toEqual(plan);
        expect(contradictions(plan)).toEqual([]);
        for (const { fault } of plan.schedule) expect(generated.kinds).toContain(fault.kind);
      }),
    );
  });

  test('is valid, and requires every possible fault kind, for any election timeout', () => {
    const longestMs = fc.oneof(fc.constantFrom(600, 3_000, 9_000), fc.integer({ min: 4, max: 60_000 }));
    fc.assert(
      fc.property(options, longestMs, fc.boolean(), (generated, longest, changesJointly) => {
        fc.pre(longest !== 300);
        const times: Times = { heartbeatMs: 1, electionMs: [Math.floor(longest / 2), longest] };
        const wanted = { ...generated, times, changesJointly };
        const plan = generatePlan(wanted);
        expect(planSchema.parse(plan)).toEqual(plan);
        expect(contradictions(plan)).toEqual([]);
        const needs = plan.coverage.map(({ name }) => name);
        for (const kind of possibleKinds(wanted)) expect(needs).toContain(`fault:${kind}`);
        for (const { fault } of plan.schedule) expect(possibleKinds(wanted)).toContain(fault.kind);
      }),
      { numRuns: 300 },
    );
  });

  test('has both of two requested kinds in 45 s if elections take up to 3 s', () => {
    const times: Times = { heartbeatMs: 100, electionMs: [1_500, 3_000] };
    for (let seed = 0; seed < 50; seed += 1) {
      const { schedule } = generatePlan({
        ...base,
        seed,
        durationMs: 45_000,
        kinds: ['partition', 'kill'],
        times,
      });
      expect(new Set(schedule.map(({ fault }) => fault.kind))).toEqual(new Set(['partition', 'kill']));
    }
  });

  test('has every requested fault, every kind of cut and at least three deposed leaders in a minute', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 32 - 1 }), (seed) => {
        const { schedule, coverage } = generatePlan({ ...base, seed });
        expect(new Set(schedule.map(({ fault }) => fault.kind))).toEqual(new Set(kinds));
        expect(coverage).toContainEqual({ name: 'elections', atLeast: 3 });
        for (const cut of ['close', 'black-hole', 'hold'])
          expect(coverage).toContainEqual({ name: `fault:partition:${cut}`, atLeast: 1 });
      }),
    );
  });

  test('kills and power-cuts all nodes at once in every minute, which exposes an unpersisted log', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 32 - 1 }), (seed) => {
        const { schedule } = generatePlan({ ...base, seed });
        const targetsOf = (kind: FaultKind) =>
          schedule.flatMap(({ fault }) => (fault.kind === kind ? [fault.target] : []));
        expect(targetsOf('kill')).toContain('all');
        expect(targetsOf('kill')).toContain('leader');
        expect(targetsOf('power-cut')).toEqual(expect.arrayContaining(['followers:15', 'leader']));
      }),
    );
  });

  test('changes the membership in every minute, uses a spare, and requires coverage of each kind of change', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 32 - 1 }), (seed) => {
        const { schedule, coverage, nodes, voters } = generatePlan({ ...base, seed });
        expect([nodes.length, voters.length]).toEqual([6, 5]);
        const changes = schedule.flatMap(({ fault }) => (fault.kind === 'membership' ? [fault] : []));
        expect(changes.at(-2)).toMatchObject({ change: 'replace', stays: true });
        for (const kind of ['remove', 'remove-leader', 'joint'])
          expect(coverage).toContainEqual({ name: `change:${kind}`, atLeast: 1 });
        expect(coverage).toContainEqual({ name: 'snapshot-installs', atLeast: 2 });
        expect(coverage).toContainEqual({ name: 'snapshot-installs:joiner', atLeast: 1 });
      }),
    );
  });

  test('has staggered kills if time is left, and is otherwise the same as without them', () => {
    for (let seed = 0; seed < 20; seed += 1) {
      const { schedule } = generatePlan({ ...base, seed, kinds: ['kill'], durationMs: 15_000 });
      const targets = schedule.map(({ fault }) => fault.target).join(' ');
      expect(targets).toContain('followers:1 leader all');
      expect(generatePlan({ ...base, seed })).toEqual(generatePlan({ ...base, seed, staggersKills: false }));
    }
  });

  test('has no spare if it has no membership faults', () => {
    const { nodes, voters } = generatePlan({ ...base, kinds: ['kill', 'fall-behind'] });
    expect(nodes).toEqual(voters);
  });

  test.each([
    [1, ['add']],
    [2, ['add', 'replace']],
    [3, ['add', 'demote', 'remove', 'replace']],
  ])('with %i voters has only the membership changes that this size allows', (size, expected) => {
    const seen = new Set<string>();
    for (let seed = 0; seed < 20; seed += 1) {
      for (const { fault } of generatePlan({ ...base, seed, nodes: size }).schedule)
        if (fault.kind === 'membership') seen.add(fault.change);
    }
    expect([...seen].sort()).toEqual(expected);
  });

  test('has shifting majorities, concurrent votes and a change without a new majority in every minute', () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 2 ** 32 - 1 }), (seed) => {
        const { schedule } = generatePlan({ ...base, seed });
        const targets = schedule.map(({ fault }) => fault.target);
        expect(
          schedule.some(({ anewEveryMs, fault }) => anewEveryMs !== undefined && fault.target === 'ahead'),
        ).toBe(true);
        expect(targets.some((target) => target.startsWith('unlike:'))).toBe(true);
        const slow = schedule.find(
          ({ fault, forMs }) => fault.kind === 'latency' && fault.latencyMs >= 40 && forMs > 2_500,
        );
        const deposed = schedule.filter(
          ({ afterMs, fault }) =>
            slow !== undefined &&
            afterMs > slow.afterMs &&
            afterMs < slow.afterMs + slow.forMs &&
            fault.kind === 'partition',
        );
        expect(deposed).toHaveLength(3);
      }),
    );
  });

  test('lets no other fault overlap a combination', () => {
    for (const seed of [1, 2, 3, 4, 5]) {
      const { schedule } = generatePlan({ ...base, seed, durationMs: 360_000 });
      // Find the pairs of steps that the fault combination `changeWithoutNewMajority` generates. The target
      // of the second step refers to the first.
      const pairs = schedule.flatMap((second) => {
        const first = schedule.find(({ id }) => second.fault.target === `unlike:${id}`);
        return first !== undefined && second.fault.kind === 'membership' ? [[first, second] as const] : [];
      });
      expect(pairs.length).toBeGreaterThan(3);
      for (const pair of pairs) {
        const [{ afterMs, forMs }] = pair;
        const others = schedule.filter(
          (step) =>
            !pair.includes(step) && step.afterMs < afterMs + forMs && step.afterMs + step.forMs > afterMs,
        );
        expect(others).toEqual([]);
      }
    }
  });
});
