import { expect, test } from '@jest/globals';
import { simulatedSingleNode } from '../../sim/conformance.ts';
import { withBugs } from '../../sim/testdata/with-bugs.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { compareSuite } from '../runner/expected-results.ts';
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

test('fuzzing continues after an expected failure, and stops at a new one', async () => {
  const open = simulatedSingleNode({ seed: 1, mutant: withBugs('votes-for-any-log', 'votes-twice') });
  const { signal } = new AbortController();
  const accepted = { case: 'steps', rule: 'votes-for-newer-logs' } as const;
  const expected = { file: 'known.yaml', entries: [{ ...accepted, reason: 'known' }] };
  const options = { firstSeed: 1, atATime: 1, record: undefined, signal, interrupted: signal, expected };
  const { summary } = await fuzz({ open }, options);
  expect(compareSuite(expected, [], summary)).toMatchObject({
    exitCode: 1,
    expected: [accepted],
    unexpected: [{ case: 'steps', rule: 'one-vote-a-term' }],
  });
});
