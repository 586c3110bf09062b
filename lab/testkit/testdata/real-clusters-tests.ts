import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, test } from '@jest/globals';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { assertPassed, runScenario, type Scenario } from '../index.ts';

/** A stall of the machine can depose a leader between two steps, so that a scenario misses its precondition. */
const attemptsMax = 3;

export let out: string;
beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-testkit-'));
});
afterAll(() => rm(out, { recursive: true, force: true }));

export function testScenarios(selected: readonly Scenario[]): void {
  test.each(selected)('$name passes with the reference node, and fails with $catches', async (scenario) => {
    const settings = { cluster: 'process', out } as const;
    const result = await retryTest(attemptsMax, async () => {
      const mutant = await runScenario(scenario, { ...settings, mutant: scenario.catches ?? '' });
      retryIf(mutant.outcome !== 'failed', `the mutant's run was ${mutant.outcome}`);
      const reference = await runScenario(scenario, settings);
      retryIf(reference.outcome === 'inconclusive', 'inconclusive');
      return reference;
    });
    assertPassed(result);
  });
}
