import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { forkSeed, seededRandom } from './random.ts';

const seed = fc.integer({ min: 0, max: 2 ** 32 - 1 });

describe('seeded randomness', () => {
  test('a sample has the requested number of distinct items from the pool', async () => {
    await fc.assert(
      fc.property(seed, fc.uniqueArray(fc.integer()), fc.nat(20), (from, pool, count) => {
        const sample = seededRandom(from).sample(pool, count);
        expect(sample).toHaveLength(Math.min(count, pool.length));
        expect(new Set(sample).size).toBe(sample.length);
        expect(sample.every((item) => pool.includes(item))).toBe(true);
      }),
    );
  });

  test('every permutation of a small pool occurs', () => {
    const random = seededRandom(1);
    const orders = new Set(Array.from({ length: 500 }, () => random.sample(['a', 'b', 'c'], 3).join('')));
    expect(orders.size).toBe(6);
  });

  test('integers stay within their bounds and reach both', () => {
    const random = seededRandom(2);
    const values = Array.from({ length: 1_000 }, () => random.int(3, 6));
    expect([...new Set(values)].sort()).toEqual([3, 4, 5, 6]);
  });

  test('forked seeds differ by name and by parent seed', () => {
    expect(forkSeed(1, 'schedule')).toBe(forkSeed(1, 'schedule'));
    expect(forkSeed(1, 'schedule')).not.toBe(forkSeed(1, 'workload'));
    expect(forkSeed(1, 'schedule')).not.toBe(forkSeed(2, 'schedule'));
  });

  test('picking from an empty list throws', () => {
    expect(() => seededRandom(1).pick([])).toThrow(/\bempty\b/);
  });
});
