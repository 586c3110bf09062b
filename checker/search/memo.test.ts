import { describe, expect, test } from '@jest/globals';
import { Bags, emptyBag } from './bags.ts';
import { alreadyVisited, Memo } from './memo.ts';

describe('bags', () => {
  test('with the same elements have the same number, however they were built', () => {
    const bags = new Bags(10);
    const one = bags.add(bags.add(emptyBag, 3), 1);
    const other = bags.remove(bags.add(bags.add(bags.add(emptyBag, 1), 2), 3), 2);
    expect(one).toBe(other);
    expect(bags.contents(one)).toEqual([1, 3]);
    expect(bags.remove(bags.remove(one, 1), 3)).toBe(emptyBag);
  });

  test('count repeated elements', () => {
    const bags = new Bags(10);
    const two = bags.add(bags.add(emptyBag, 5), 5);
    expect(bags.contents(two)).toEqual([5, 5]);
    expect(bags.remove(two, 5)).toBe(bags.add(emptyBag, 5));
    expect(bags.includes(two, bags.add(emptyBag, 5))).toBe(true);
    expect(bags.includes(bags.add(emptyBag, 5), two)).toBe(false);
    expect(bags.includes(bags.add(two, 1), bags.add(emptyBag, 4))).toBe(false);
  });
});

describe('the memo', () => {
  const numbers = { equal: (a: number, b: number) => a === b, hash: (state: number) => state };
  /** Visits a search state, and returns whether the state is new. */
  const visit = (memo: Memo<number>, ...configuration: Parameters<Memo<number>['add']>) => {
    const entry = memo.add(...configuration);
    if (entry !== alreadyVisited) memo.close(entry);
    return entry !== alreadyVisited;
  };

  test('recognizes a configuration only after it was closed', () => {
    const memo = new Memo(numbers, new Bags(10), 16);
    const entry = memo.add(1, 2, 3, 0, emptyBag);
    expect(memo.add(1, 2, 3, 0, emptyBag)).not.toBe(alreadyVisited);
    memo.close(entry);
    expect(memo.add(1, 2, 3, 0, emptyBag)).toBe(alreadyVisited);
    expect(visit(memo, 1, 3, 2, 0, emptyBag)).toBe(true);
    expect(visit(memo, 2, 1, 3, 0, emptyBag)).toBe(true);
  });

  test('lets a configuration with fewer pending operations dominate', () => {
    const bags = new Bags(10);
    const memo = new Memo(numbers, bags, 16);
    const one = bags.add(emptyBag, 1);
    const two = bags.add(emptyBag, 2);
    const both = bags.add(one, 2);
    expect(visit(memo, 1, 1, 1, 0, one)).toBe(true);
    expect(visit(memo, 1, 1, 1, 0, both)).toBe(false);
    expect(visit(memo, 1, 1, 1, 0, two)).toBe(true);
    expect(visit(memo, 1, 1, 1, 0, emptyBag)).toBe(true);
    expect(visit(memo, 1, 1, 1, 0, two)).toBe(false);
  });

  test('lets a configuration with more linearized reads dominate', () => {
    const memo = new Memo(numbers, new Bags(10), 16);
    expect(visit(memo, 1, 1, 1, 0b0110, emptyBag)).toBe(true);
    expect(visit(memo, 1, 1, 1, 0b0010, emptyBag)).toBe(false);
    expect(visit(memo, 1, 1, 1, 0b1010, emptyBag)).toBe(true);
    expect(visit(memo, 1, 1, 1, 0b1110, emptyBag)).toBe(true);
    expect(visit(memo, 1, 1, 1, 1 << 31, emptyBag)).toBe(true);
    expect(visit(memo, 1, 1, 1, 1 << 31, emptyBag)).toBe(false);
  });

  test('compares every field, even for similar entries', () => {
    const memo = new Memo(numbers, new Bags(10), 16);
    const all = Array.from({ length: 40 ** 3 }, (_, number) => number);
    const add = (number: number) =>
      visit(memo, number % 40, Math.floor(number / 40) % 40, Math.floor(number / 1600), 0, emptyBag);
    expect(all.filter(add)).toHaveLength(all.length);
    expect(all.filter(add)).toHaveLength(0);
  });

  test('keeps many entries with very large numbers distinct', () => {
    const bags = new Bags(10);
    const memo = new Memo(numbers, bags, 16);
    const one = bags.add(emptyBag, 1);
    const large = 2 ** 31 - 1;
    const all = Array.from({ length: 20_000 }, (_, number) => number);
    const addRising = (number: number) => visit(memo, number, large - number, number, 0, one);
    const addFalling = (number: number, bag: typeof one) =>
      visit(memo, large - number, number, number % 7, 0, bag);
    expect(all.filter((number) => !addRising(number) || !addFalling(number, one))).toEqual([]);
    expect(all.filter((number) => addRising(number) || !addFalling(number, emptyBag))).toEqual([]);
  });
});
