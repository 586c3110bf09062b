import { expect, test } from '@jest/globals';
import { ScheduleTime } from './schedule-time.ts';

/** Returns a `ScheduleTime` for a plan of 10 s, on a clock that the test advances. */
function timed() {
  let nowMs = 5_000;
  const clock = { nowNs: () => nowMs * 1e6, sleep: () => Promise.resolve() };
  const time = new ScheduleTime(clock, 5_000 * 1e6, 10_000);
  /** Starts a link change. Calling the returned function completes it. */
  const change = (): (() => Promise<void>) => {
    const { promise, resolve } = Promise.withResolvers<undefined>();
    const over = time.during(promise);
    return async () => {
      resolve(undefined);
      await over;
    };
  };
  return { time, change, wait: (ms: number) => (nowMs += ms) };
}

test('follows the clock while links change promptly', async () => {
  const { time, change, wait } = timed();
  const done = change();
  wait(300);
  await done();
  wait(700);
  expect(time.nowMs()).toBe(1_000);
});

test('pauses during a slow link change, and counts overlapping changes once', async () => {
  const { time, change, wait } = timed();
  const one = change();
  wait(1_000);
  const other = change();
  wait(1_000);
  expect(time.nowMs()).toBe(300);
  await one();
  wait(500);
  await other();
  wait(100);
  expect(time.nowMs()).toBe(400);
});

test('is delayed by at most half of the schedule’s duration', () => {
  const { time, change, wait } = timed();
  change();
  wait(20_000);
  expect(time.nowMs()).toBe(15_000);
});

test('waits only for a limited time for a change that has a limit', () => {
  const { time, wait } = timed();
  void time.during(new Promise(() => undefined), 1_000);
  wait(4_000);
  expect(time.nowMs()).toBe(3_000);
});
