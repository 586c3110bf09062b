import { afterEach, expect, jest, test } from '@jest/globals';
import { retryIf, retryTest } from './retry-test.ts';

afterEach(() => {
  jest.restoreAllMocks();
});

test.each([
  { failures: 0, retries: 0, outcome: 'fulfilled' },
  { failures: 2, retries: 2, outcome: 'fulfilled' },
  { failures: 3, retries: 2, outcome: 'rejected' },
])('$failures failures in three attempts report $retries retries', async ({ failures, retries, outcome }) => {
  const write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  let attempts = 0;
  const attempt = () => retryIf(attempts++ < failures, 'race');
  const [result] = await Promise.allSettled([retryTest(3, attempt)]);
  expect(result.status).toBe(outcome);
  expect(write.mock.calls.filter(([line]) => String(line).startsWith('RETRIED: '))).toHaveLength(retries);
});

test('a failed assertion is never retried', async () => {
  const attempt = jest.fn(() => expect('fail').toBe('pass'));
  await expect(retryTest(3, attempt)).rejects.toThrow('toBe');
  expect(attempt).toHaveBeenCalledTimes(1);
});
