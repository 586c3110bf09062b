/**
 * End-to-end runs of the example plans, with real nodes and real faults. The quickest runs are in
 * `jepsen.test.ts`, and the other plans and mutants in `jepsen.soak.test.ts`.
 */
import { describe, expect, test } from '@jest/globals';
import { decided, propertyOf, troubles } from './testdata/jepsen-run.ts';

describe('in processes', () => {
  test('the reference node passes changing-cluster.yaml, and every kind of membership change is covered', async () => {
    const results = await decided('changing-cluster.yaml', '--cluster', 'process');
    expect(troubles(results)).toEqual([]);
    const seen = (prefix: string) =>
      results.coverage.filter(({ name }) => name.startsWith(prefix)).map(({ name }) => name);
    expect(seen('change:').length).toBeGreaterThan(3);
    expect(seen('snapshot-installs')).toEqual(['snapshot-installs', 'snapshot-installs:joiner']);
    expect(propertyOf(results, 'membership')?.verdict).toBe('pass');
    const changes = results.coverage.filter(({ name }) => name.startsWith('change:'));
    expect(changes.filter((change) => change.seen === 0)).toEqual([]);
  });
});
