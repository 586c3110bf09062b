import { expect, test } from '@jest/globals';
import { allCases } from '../cases/all-cases.ts';
import type { TestCase } from '../harness/test-case.ts';
import { caseDurations, orderCases } from './case-order.ts';

/** Lets the lanes take turns until no test case is left. */
function takeAll(lanes: number): TestCase[] {
  const { checks, takesLast } = orderCases(allCases, lanes);
  const left = [...checks];
  return checks.flatMap((_, turn) => (takesLast(turn % lanes, left) ? left.pop() : left.shift()) ?? []);
}

const secondsOf = ({ name }: TestCase): number => caseDurations[name] ?? Infinity;

test.each([1, 2, 10])('%i lanes take every test case once, and the first one first', (lanes) => {
  const taken = takeAll(lanes);
  expect(taken[0]).toBe(allCases[0]);
  expect(new Set(taken)).toEqual(new Set(allCases));
});

test('the cheapest test case of each rule comes before the others', () => {
  const binding = allCases.filter(({ isAdvice }) => isAdvice !== true);
  const byRule = Map.groupBy(binding, ({ rule }) => rule);
  const early = takeAll(2).slice(0, byRule.size + 1);
  const cheapest = (cases: readonly TestCase[]): number => Math.min(...cases.map(secondsOf));
  for (const [rule, cases] of byRule) {
    const earlyOfRule = early.filter((testCase) => testCase.rule === rule);
    expect(earlyOfRule).not.toEqual([]);
    expect(cheapest(earlyOfRule)).toBe(cheapest(cases));
  }
});

test('no long test case is left for the end', () => {
  expect(Math.max(...takeAll(10).slice(-50).map(secondsOf))).toBeLessThan(3);
});

test('a single lane changes its cluster once for each kind of settings', () => {
  const settings = takeAll(1).map(({ cluster }) => JSON.stringify(cluster));
  const changes = settings.filter((each, at) => at > 0 && each !== settings[at - 1]);
  expect(changes).toHaveLength(new Set(settings).size);
});
