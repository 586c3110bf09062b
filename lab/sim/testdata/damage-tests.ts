import { expect, test } from '@jest/globals';
import { isFailure } from '../../check/check-result.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { withStorageFaults } from '../../formats/plan/generate/storage-faults.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { realConditions as conditions } from '../world/conditions.ts';

export const options = {
  seed: 1,
  nodes: 3,
  durationMs: 2_000,
  kinds: [],
  rate: 60,
  concurrency: 6,
  workload: 'mixed',
} as const;

export const simulated = (plan: Plan): Promise<SimOutcome> =>
  simulateReference(undefined, { plan, conditions, usesRpc: true });

export function testSurvival(seeds: readonly number[]): void {
  test.each(seeds)('the reference node survives damage beside other faults, with seed %i', async (seed) => {
    const kinds = ['corrupt', 'kill', 'partition', 'power-cut'] as const;
    const plain = generatePlan({ ...options, seed, nodes: 3 + 2 * (seed % 2), durationMs: 10_000, kinds });
    const { judgement } = await simulated({ ...withStorageFaults(plain, kinds), workload: plain.workload });
    expect(judgement.properties.filter(isFailure)).toEqual([]);
    expect(judgement.facts.damaged.size).toBeGreaterThan(0);
  });
}
