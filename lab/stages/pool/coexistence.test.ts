import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Coexistence, type Tenant } from './coexistence.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

function form(tenant: Tenant) {
  const state = { isSafe: false };
  void tenant.untilSafe(new AbortController().signal).then(() => (state.isSafe = true));
  return state;
}

test('the first cluster starts alone, and injects faults once a second one has formed beside it', async () => {
  const pool = new Coexistence({ isParallel: false }, false);
  const first = pool.enter();
  expect([first.isFirst, pool.admits]).toEqual([true, false]);
  const state = form(first);
  expect(pool.admits).toBe(true);
  const second = pool.enter();
  await jest.advanceTimersByTimeAsync(60_000);
  expect([second.isFirst, state.isSafe]).toEqual([false, false]);
  form(second);
  await jest.advanceTimersByTimeAsync(100);
  expect([state.isSafe, pool.isParallel, pool.admits]).toEqual([true, true, true]);
});

test('after two clusters have failed to form beside the first, one runs at a time', async () => {
  const pool = new Coexistence({ isParallel: false }, false);
  const state = form(pool.enter());
  pool.enter()[Symbol.dispose]();
  expect([pool.isSerial, pool.admits]).toEqual([false, true]);
  pool.enter()[Symbol.dispose]();
  await jest.advanceTimersByTimeAsync(100);
  expect([pool.isSerial, pool.admits, state.isSafe]).toEqual([true, false, true]);
});

test('a cluster that gets no companion goes on, and none starts during its faults', async () => {
  const pool = new Coexistence({ isParallel: false }, false);
  const state = form(pool.enter());
  await jest.advanceTimersByTimeAsync(2_000);
  expect([state.isSafe, pool.admits, pool.isSerial]).toEqual([true, false, false]);
});

test('if clusters that started together do not form, the next one starts alone', () => {
  const pool = new Coexistence({ isParallel: false }, true);
  const together = [pool.enter(), pool.enter()];
  expect([pool.admits, ...together.map(({ isFirst }) => isFirst)]).toEqual([true, false, false]);
  for (const tenant of together) tenant[Symbol.dispose]();
  expect([pool.admits, pool.enter().isFirst]).toEqual([false, true]);
});
