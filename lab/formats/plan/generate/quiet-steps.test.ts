import { expect, test } from '@jest/globals';
import { generatedKinds } from '../plan.ts';
import { contradictions } from '../read-plan.ts';
import { generatePlan } from './generate-plan.ts';
import { withQuietSteps } from './quiet-steps.ts';

test.each([
  { durationMs: 10_000, counts: [0] },
  { durationMs: 15_000, counts: [1] },
  { durationMs: 60_000, counts: [2, 3] },
])('a plan of $durationMs ms gets $counts quiet steps, and stays valid', ({ durationMs, counts }) => {
  for (let seed = 1; seed <= 30; seed += 1) {
    const plan = withQuietSteps(
      generatePlan({ seed, nodes: 5, durationMs, kinds: generatedKinds, rate: 400 }),
    );
    expect(contradictions(plan)).toEqual([]);
    expect(counts).toContain(plan.schedule.filter(({ fault }) => fault.kind === 'quiet').length);
  }
});
