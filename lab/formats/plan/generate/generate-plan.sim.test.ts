import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { generatePlan, possibleKinds, type PlanOptions, type Times } from './generate-plan.ts';
import { manualPlan } from './manual-plan.ts';
import { searchPlan, simulatedLimits } from './plan-shape.ts';
import { requestedPlan } from './requested-plan.ts';
import { coreOf, failoverPlan, splitsOf } from './core-plans.ts';
import { generatedKinds as kinds, planSchema, storageKinds } from '../plan.ts';
import { contradictions } from '../read-plan.ts';
import { plannedFaults } from '../scenario/plan-scenarios.ts';

const base: PlanOptions = { seed: 1, nodes: 5, durationMs: 60_000, kinds, rate: 400 };

const options = fc.record({
  seed: fc.integer({ min: 0, max: 2 ** 32 - 1 }),
  nodes: fc.integer({ min: 1, max: 9 }),
  durationMs: fc.integer({ min: 1_000, max: 20_000 }),
  kinds: fc.subarray(kinds),
  rate: fc.constant(400),
});

describe('a generated plan', () => {
  test('is the same for the same options, and differs for another seed', () => {
    expect(generatePlan(base)).toEqual(generatePlan(base));
    expect(generatePlan(base).scenarios).not.toEqual(generatePlan({ ...base, seed: 2 }).scenarios);
  });

  test('is valid, and has exactly the required kinds of fault, for any options', async () => {
    const longestMs = fc.oneof(fc.constantFrom(300, 600, 9_000), fc.integer({ min: 4, max: 60_000 }));
    await fc.assert(
      fc.property(options, longestMs, fc.boolean(), (generated, longest, changesJointly) => {
        const times: Times = { heartbeatMs: 1, electionMs: [Math.floor(longest / 2), longest] };
        const requiredKinds = possibleKinds(generated);
        const plan = generatePlan({ ...generated, times, changesJointly, requiredKinds });
        expect(planSchema.parse(plan)).toEqual(plan);
        expect(contradictions(plan)).toEqual([]);
        expect(new Set(plannedFaults(plan).map(({ kind }) => kind))).toEqual(new Set(requiredKinds));
      }),
      { numRuns: 50 },
    );
  });

  test('has no step, whatever the options of test are', async () => {
    const durations = fc.constantFrom(1_000, 14_000, 15_000, 45_000, 60_000);
    await fc.assert(
      fc.property(
        options,
        durations,
        fc.subarray([...storageKinds]),
        fc.boolean(),
        (generated, durationMs, storage, hasNemesisOption) => {
          const damages = storage.includes('corrupt');
          fc.pre(!damages || generated.nodes >= 3);
          const others = possibleKinds(generated).filter((kind) => !damages || kind !== 'membership');
          const wanted = { ...generated, durationMs, kinds: [...others, ...storage] };
          const { plan } = requestedPlan(wanted, { hasNemesisOption, hasTimeOption: true });
          expect(plan.schedule).toEqual([]);
          expect(planSchema.parse(plan)).toEqual(plan);
          expect(contradictions(plan)).toEqual([]);
          expect(plannedFaults(plan).map(({ kind }) => kind)).toEqual(expect.arrayContaining(storage));
        },
      ),
      { numRuns: 60 },
    );
  });

  test('has no step in a search or a manual run', () => {
    const owed = [...coreOf(simulatedLimits), ...splitsOf(simulatedLimits, 3)];
    const plans = [
      ...owed.map(({ planOf }, seed) => planOf(seed)),
      ...Array.from({ length: 100 }, (_, seed) => searchPlan(simulatedLimits, seed)),
      failoverPlan(simulatedLimits, 3, 1),
      manualPlan({ seed: 1, nodes: 3, spares: 1, rate: 10 }),
    ];
    expect(plans.flatMap(({ schedule }) => schedule)).toEqual([]);
  });

  test('has one spare node, and only for membership changes', () => {
    expect(generatePlan(base).nodes).toHaveLength(6);
    expect(generatePlan({ ...base, hasRounds: true }).nodes).toHaveLength(6);
    expect(generatePlan({ ...base, kinds: ['kill', 'fall-behind'] }).nodes).toHaveLength(5);
  });
});
