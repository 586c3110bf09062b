/** Tests the YAML adapter and transparent links on Consul, if `consul` is on the PATH. */
import { expect } from '@jest/globals';
import { retryTest } from '../lab/support/testing/retry-test.ts';
import { test, attemptsMax, runWith } from './testing/consul-tests.ts';

test('Consul passes a partition and a kill of its leader', () =>
  retryTest(attemptsMax, async () => {
    expect(await runWith('consistent')).toMatchObject({ linearizable: 'pass', coverage: 'pass' });
  }));

test('Consul is not linearizable with ?stale', () =>
  retryTest(attemptsMax, async () => {
    expect(await runWith('stale')).toMatchObject({ linearizable: 'fail' });
  }));
