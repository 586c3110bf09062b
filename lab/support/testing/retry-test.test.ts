import { afterEach, expect, jest, test } from '@jest/globals';
import { retryTest } from './retry-test.ts';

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
  const attempt = () => (attempts++ < failures ? Promise.reject(new Error('race')) : Promise.resolve());
  const [result] = await Promise.allSettled([retryTest(3, attempt)]);
  expect(result.status).toBe(outcome);
  expect(write.mock.calls.filter(([line]) => String(line).startsWith('RETRIED: '))).toHaveLength(retries);
});
