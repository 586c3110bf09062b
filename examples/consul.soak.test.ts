/** Consul under the faults that CI tests on etcd. */
import { expect } from '@jest/globals';
import { retryTest } from '../lab/support/testing/retry-test.ts';
import { test, attemptsMax, runWith } from './testing/consul-tests.ts';

test('Consul passes membership changes and a snapshot install', () =>
  retryTest(attemptsMax, async () => {
    const results = await runWith('consistent', ['--nemesis', 'membership,fall-behind', '--time', '1']);
    expect(results).toMatchObject({
      linearizable: 'pass',
      membership: 'pass',
      'all-data': 'pass',
    });
    expect(results.survived.membershipChanges).toBeGreaterThanOrEqual(4);
    expect(results.survived.snapshotInstalls).toBeGreaterThan(0);
  }));
