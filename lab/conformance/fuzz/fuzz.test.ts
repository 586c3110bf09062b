import { expect, test } from '@jest/globals';
import { simulatedSingleNode } from '../../sim/conformance.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { fuzz } from './fuzz.ts';

test.each([1, 4])('the first failing sequence from seed %i is shrunk and confirmed', async (firstSeed) => {
  const open = simulatedSingleNode({ seed: 1, mutant: mutantNamed('votes-for-any-log') });
  const { signal } = new AbortController();
  const options = { firstSeed, atATime: 1, record: undefined, signal, interrupted: signal };
  const { summary, reproducer } = await fuzz({ open }, options);
  expect(summary.failure).toMatchObject({ rule: 'votes-for-newer-logs' });
  expect(summary.failure).not.toHaveProperty('isUnconfirmed');
  expect(reproducer?.steps.length).toBeLessThanOrEqual(2);
});
