/**
 * Runs the default plan of `make jepsen` in processes, as a non-root user.
 * @exclusive
 */
import { expect, test } from '@jest/globals';
import { diskSkip, makeJepsen } from '../testdata/ordinary-user-jepsen-tests.ts';

test('make jepsen passes with processes, and with disk faults', async () => {
  const results = await makeJepsen('CLUSTER=process');
  expect(results).toMatchObject({ verdict: 'pass', proxy: { name: 'built-in' } });
  expect(results.skipped).not.toContainEqual(diskSkip);
});
