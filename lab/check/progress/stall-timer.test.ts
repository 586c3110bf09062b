import { expect, test } from '@jest/globals';
import { StallTimer } from './stall-timer.ts';

const applied = ['n1', 'appliedIndex'] as const;

/** Returns the second in which a limit of 5 s expires, if `each` happens in every second. */
function expiry(each: (timer: StallTimer, second: number) => void): number | undefined {
  const timer = new StallTimer(20);
  for (let second = 1; second <= 100; second += 1) {
    timer.pass(1_000);
    each(timer, second);
    if (timer.hasExpired(5_000)) return second;
  }
  return undefined;
}

test('the limit runs from the last new index', () => {
  expect(expiry(() => undefined)).toBe(5);
  expect(expiry((timer, second) => timer.seeIndex(applied, Math.min(second, 12)))).toBe(17);
});

test('a loop is no progress', () => {
  expect(expiry((timer, second) => timer.seeIndex(applied, second % 3))).toBe(8);
});

test.each([
  ['only the entries of the wait is no progress', 1, 6],
  ['a backlog that no status had shown is progress', 3, undefined],
])('applying %s', (_, perSecond, expected) => {
  const second = expiry((timer, at) => {
    timer.seeRequest();
    timer.seeIndex(applied, 30 + perSecond * at);
  });
  expect(second).toBe(expected);
});

test('elections get their chances, but are no progress', () => {
  expect(expiry((timer) => timer.seeNewTerm())).toBe(41);
  expect(expiry((timer) => timer.seeNewTerm(false))).toBeUndefined();
  const replaceLeader = (timer: StallTimer) => {
    timer.seeNewTerm();
    timer.seeNewLeader();
  };
  expect(expiry(replaceLeader)).toBe(11);
});
