import { describe, expect, test } from '@jest/globals';
import { listShrinker, shrinkList } from './shrinker.ts';

const items = Array.from({ length: 21 }, (_, at) => at);

describe.each([1, 4])('with %i lanes', (lanes) => {
  test.each([[[]], [[0]], [[3, 4, 20]], [items]])('keeps exactly the items %j', async (needed: number[]) => {
    const fails = (rest: readonly number[]) => Promise.resolve(needed.every((item) => rest.includes(item)));
    expect(await shrinkList(items, fails, { lanes })).toEqual(needed);
  });

  test('removes an item that only a removed item needed', async () => {
    const fails = (rest: readonly string[]) => Promise.resolve(['b', 'bc'].includes(rest.join('')));
    expect(await shrinkList(['a', 'b', 'c'], fails, { lanes })).toEqual(['b']);
  });
});

test('tries each candidate once, in the order on which grades depend', async () => {
  const tried: string[] = [];
  await shrinkList([1, 2, 3, 4, 5], (rest) => {
    tried.push(rest.join(''));
    return Promise.resolve(rest.includes(2) && rest.includes(5));
  });
  expect(tried).toEqual(['12', '345', '123', '145', '2345', '234', '235', '25', '5', '2']);
});

test('a candidate that fails only once is not adopted if two failures are required', async () => {
  const outcomes = [true, false];
  const shrinker = listShrinker([1], () => Promise.resolve(outcomes.shift() === true), { failuresInARow: 2 });
  expect([await shrinker.adoptFirst([[]]), outcomes]).toEqual([false, []]);
});

test('keeps the best so far when its budget is spent', async () => {
  const shrinker = listShrinker(items, () => Promise.resolve(true), { isSpent: (tried) => tried >= 2 });
  await shrinker.simplify((rest) => [rest.slice(1)]);
  expect([shrinker.smallest, shrinker.wasStopped]).toEqual([items.slice(2), true]);
});
