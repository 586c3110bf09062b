/** Every test case in real time, as a non-root user. */
import { expect, test } from '@jest/globals';
import { allCases } from '../conformance/cases/all-cases.ts';
import { retryIf, retryTest } from '../support/testing/retry-test.ts';
import { rules } from './testdata/ordinary-user-tests.ts';

test('rules skips no test case of the reference node', async () => {
  // On an overloaded machine, a test case can be skipped because its situation never arose.
  await retryTest(2, async () => {
    const { answers } = await rules('');
    expect(answers).toHaveLength(allCases.length);
    expect(answers.filter(({ outcome }) => outcome === 'broken')).toEqual([]);
    const skipped = answers.filter(({ outcome }) => outcome === 'not-asked');
    retryIf(skipped.length > 0, `skipped: ${JSON.stringify(skipped)}`);
  });
});
