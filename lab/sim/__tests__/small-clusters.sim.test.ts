/** `bench/soundness/small-clusters.ts` runs any number of further seeds. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { simulateSmallCluster } from '../testdata/small-clusters.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { randomVariants } from '../../support/variants.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { searchSetup } from '../sim-plan.ts';
import { simulateReference } from '../sim-run.ts';
import { withVariants } from '../reference/changed-node.ts';

test.each(Array.from({ length: 24 }, (_, at) => at + 1))('seed %i accuses no correct node', async (seed) => {
  expect((await simulateSmallCluster(seed)).finding).toBeUndefined();
});

test.each([
  { name: 'removed-leader-refuses', seed: 442, voters: 3, hasVariants: true },
  { name: 'removed-voter-leads', seed: 1_139, voters: 4, hasVariants: false },
])('$name violates no invariant', async ({ name, seed, voters, hasVariants }) => {
  const file = join(import.meta.dirname, '../testdata', `${name}.scenario`);
  const base = generatePlan({ seed, nodes: voters, durationMs: 1, kinds: [], rate: 1 });
  const plan = { ...scenarioPlan(readFileSync(file, 'utf8'), file, base), voters: base.voters };
  const node = hasVariants ? withVariants(randomVariants(seed)) : undefined;
  const outcome = await simulateReference(
    node,
    { ...searchSetup(plan), usesRpc: false },
    { traced: true, invariants: 'fail' },
  );
  expect(outcome.finding).toBeUndefined();
});
