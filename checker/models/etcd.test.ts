import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { checkOperations } from '../check.ts';
import { disagreement } from '../testing/agreement.ts';
import { smallEtcdHistory } from '../testing/small-etcd-history.ts';
import type { Operation } from '../operation.ts';
import { etcd } from './etcd.ts';
import type { EtcdAction, EtcdInput, EtcdOutput } from './etcd/requests.ts';
import { between, get, remove, same, set, type SortedMap } from './etcd/sorted-map.ts';

const model = etcd();
const put = (key: string, value: string, lease?: string) =>
  ({ f: 'put', key, value, ...(lease !== undefined && { lease }) }) as const;
const alone = (action: EtcdAction): EtcdInput => ({
  f: 'txn',
  conditions: [],
  success: [action],
  failure: [],
});
const all = { f: 'range', key: 'a', end: 'z' } as const;

/** A request and its response. Without a response it is pending. */
type Step = readonly [EtcdInput, EtcdOutput?];

/** Returns the verdict on the requests, run sequentially. */
function verdictOf(...steps: readonly Step[]): string {
  const history = steps.map(([input, output], id): Operation<EtcdInput, EtcdOutput> => {
    const its = { id, process: id, input, output, call: 2 * id };
    return output === undefined
      ? { ...its, return: Infinity, outcome: 'info' }
      : { ...its, return: 2 * id + 1, outcome: 'ok' };
  });
  return checkOperations(model, history).verdict;
}
const written = (revision: number) => ({ revision, succeeded: true, results: [{}] });
const kv = (key: string, value: string, modRevision: number, version = 1) => ({
  key,
  value,
  modRevision,
  version,
});

describe('etcd', () => {
  test('gives all changes of a transaction one revision, and counts the versions of a key', () => {
    const actions = [put('a', '1'), { f: 'range', key: 'a' }, put('b', '2')] as const;
    const both: EtcdInput = { f: 'txn', conditions: [], success: actions, failure: [] };
    const results = [{}, { kvs: [kv('a', '1', 2)], count: 1 }, {}];
    const [a, b] = [kv('a', '3', 3, 2), kv('b', '2', 2)];
    const before = [both, { revision: 2, succeeded: true, results }] as const;
    const after = [alone(put('a', '3')), written(3)] as const;
    expect(verdictOf(before, after, [all, { revision: 3, kvs: [a, b], count: 2 }])).toBe('linearizable');
    for (const wrong of [
      [a],
      [b, a],
      [{ ...a, version: 1 }, b],
      [{ ...a, modRevision: 2 }, b],
      [{ ...a, value: '1' }, b],
    ]) {
      expect(verdictOf(before, after, [all, { revision: 3, kvs: wrong, count: 2 }])).toBe('illegal');
    }
  });

  test('limits the returned keys but not their count, and omits values with keysOnly', () => {
    const puts = [alone(put('a', '1')), written(2)] as const;
    const more = [alone(put('b', '1')), written(3)] as const;
    const range = { ...all, limit: 1, keysOnly: true };
    expect(verdictOf(puts, more, [range, { revision: 3, kvs: [kv('a', '', 2)], count: 2 }])).toBe(
      'linearizable',
    );
    expect(verdictOf(puts, more, [range, { revision: 3, kvs: [kv('a', '', 2)], count: 1 }])).toBe('illegal');
  });

  test('compares revisions and versions, which are 0 for an absent key', () => {
    const create = (key: string): EtcdInput => ({
      f: 'txn',
      conditions: [{ key, modRevision: 0 }],
      success: [put(key, '1')],
      failure: [{ f: 'delete', key }],
    });
    const failed = { revision: 3, succeeded: false, results: [{ deleted: 1 }] };
    expect(verdictOf([create('a'), written(2)], [create('a'), failed])).toBe('linearizable');
    expect(verdictOf([create('a'), written(2)], [create('a'), written(3)])).toBe('illegal');
  });

  test('deletes the keys of a revoked lease in one revision', () => {
    const lease = 'L';
    const granted = [{ f: 'leaseGrant', lease }, { revision: 1 }] as const;
    const puts = [alone(put('a', '1', lease)), written(2)] as const;
    const again = [alone(put('a', '2')), written(3)] as const;
    const revoke = { f: 'leaseRevoke', lease } as const;
    const empty = { kvs: [], count: 0 };
    expect(verdictOf(granted, puts, [revoke, { revision: 3 }], [all, { revision: 3, ...empty }])).toBe(
      'linearizable',
    );
    // A later put without a lease detaches the key, so revoking the lease deletes nothing and adds no
    // revision.
    expect(verdictOf(granted, puts, again, [revoke, { revision: 3 }])).toBe('linearizable');
    expect(verdictOf(granted, puts, again, [revoke, { revision: 4 }])).toBe('illegal');
    expect(verdictOf(puts)).toBe('illegal');
  });

  test('reads older revisions until they are compacted', () => {
    const puts = [alone(put('a', '1')), written(2)] as const;
    const old = [
      { ...all, revision: 1 },
      { revision: 2, kvs: [], count: 0 },
    ] as const;
    const compacted = [{ f: 'compact', revision: 2 }, {}] as const;
    expect(verdictOf(puts, old, compacted)).toBe('linearizable');
    expect(verdictOf(puts, compacted, old)).toBe('illegal');
    expect(verdictOf(puts, compacted, [old[0], { error: 'compacted' }])).toBe('linearizable');
    expect(verdictOf([{ f: 'compact', revision: 2 }, { error: 'future revision' }], puts)).toBe(
      'linearizable',
    );
  });

  test('may have applied a pending write at a missing revision', () => {
    const lost = [alone(put('a', '1'))] as const;
    const next = [alone(put('b', '2')), written(3)] as const;
    expect(verdictOf(lost, next)).toBe('linearizable');
    expect(verdictOf(next, lost)).toBe('illegal');
    expect(verdictOf([alone({ f: 'delete', key: 'a' })], next)).toBe('illegal');
  });

  test('may have overwritten a known value at a missing revision', () => {
    const steps = [
      [alone(put('a', '1')), written(2)],
      [alone(put('a', '2'))],
      [alone(put('b', '3')), written(4)],
    ] as const;
    const reads = (value: string, modRevision: number, version: number): Step => [
      { f: 'range', key: 'a' },
      { revision: 4, kvs: [kv('a', value, modRevision, version)], count: 1 },
    ];
    expect(verdictOf(...steps, reads('2', 3, 2))).toBe('linearizable');
    expect(verdictOf(...steps, reads('1', 2, 1))).toBe('illegal');
  });

  test('applied a persisted write at the revision that a watch showed', () => {
    const shown = (revision: number) => [alone(put('a', '1')), { persisted: true, revision }] as const;
    expect(verdictOf(shown(2), [all, { revision: 2, kvs: [kv('a', '1', 2)], count: 1 }])).toBe(
      'linearizable',
    );
    expect(verdictOf(shown(2), [all, { revision: 1, kvs: [], count: 0 }])).toBe('illegal');
    expect(verdictOf(shown(3))).toBe('illegal');
  });

  test('may apply a pending lease grant after a revocation of that lease', () => {
    const grant = { f: 'leaseGrant', lease: 'L' } as const;
    const revoked = [{ f: 'leaseRevoke', lease: 'L' }, { revision: 1 }] as const;
    const puts = [alone(put('a', '1', 'L')), written(2)] as const;
    expect(verdictOf([grant, { revision: 1 }], [grant], revoked, puts)).toBe('linearizable');
    expect(verdictOf([grant, { revision: 1 }], revoked, puts)).toBe('illegal');
  });

  test('restarts the version count after a deletion', () => {
    const gone = { revision: 3, succeeded: true, results: [{ deleted: 1 }] };
    const read = [all, { revision: 4, kvs: [kv('a', '2', 4)], count: 1 }] as const;
    const deleted = [alone({ f: 'delete', key: 'a' }), gone] as const;
    expect(verdictOf([alone(put('a', '1'))], deleted, [alone(put('a', '2')), written(4)], read)).toBe(
      'linearizable',
    );
  });

  test('gets the same verdict as from brute force', async () => {
    const seen = { linearizable: 0, illegal: 0, undecided: 0 };
    await fc.assert(
      fc.property(fc.gen(), (generate) => {
        const history = smallEtcdHistory((below) => generate(fc.nat, { max: below - 1 }), 7);
        expect(disagreement(model, history)).toBeUndefined();
        seen[checkOperations(model, history).verdict]++;
      }),
      { numRuns: 600 },
    );
    expect(seen.linearizable).toBeGreaterThan(50);
    expect(seen.illegal).toBeGreaterThan(50);
  });
});

test('a sorted map iterates in key order, and its shape is independent of the order of updates', async () => {
  const changes = fc.array(fc.tuple(fc.string({ maxLength: 2 }), fc.option(fc.nat(5))), { maxLength: 30 });
  await fc.assert(
    fc.property(changes, fc.string({ maxLength: 2 }), fc.string({ maxLength: 2 }), (steps, start, end) => {
      let map: SortedMap<number> = null;
      const expected = new Map<string, number>();
      for (const [key, value] of steps) {
        map = value === null ? remove(map, key) : set(map, key, value);
        if (value === null) expected.delete(key);
        else expected.set(key, value);
        expect(get(map, key)).toBe(expected.get(key));
      }
      const sorted = [...expected].sort(([a], [b]) => (a < b ? -1 : 1));
      expect([...between(map)]).toEqual(sorted);
      expect([...between(map, start, end)]).toEqual(sorted.filter(([key]) => start <= key && key < end));
      const rebuilt = sorted.reduce((its: SortedMap<number>, [key, value]) => set(its, key, value), null);
      expect(rebuilt).toEqual(map);
      expect(same(rebuilt, map)).toBe(true);
      expect(same(set(rebuilt, 'other', 9), map)).toBe(false);
    }),
  );
});
