import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runPlan } from 'raft-lab/jest';
import { nodeUnderTest } from './node-under-test.ts';

const plans = join(import.meta.dirname, '../plans');

// Regression tests: each plan is the `plan.json` of a run that once failed. Random clients may miss the bug in
// another run, so the sample plan also sends bursts of writes to the isolated leader.
test.each(readdirSync(plans))('the plan %s passes', async (plan) => {
  const history = await runPlan(join(plans, plan), nodeUnderTest);
  expect(history).toBeLinearizable();
  expect(history).toRecoverWithin(5_000);
});
