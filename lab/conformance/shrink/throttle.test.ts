import { setImmediate } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { caseNamed } from '../reproducer/replay-case.ts';
import { inconclusiveCase, passedCase, type CaseResult } from '../fixture/case-result.ts';
import { examinedOf } from '../testdata/examined.ts';
import { throttled } from './throttle.ts';

const testCase = caseNamed('one-vote');
const passed = passedCase(testCase, examinedOf({ peerMessages: 1 }));
const stalled: CaseResult = {
  ...inconclusiveCase(testCase, 'the lab runs without stalling', '', true),
  wasSpoiledByStall: true,
};
const call = [{ voters: 3, snapshotEntries: 8, steps: [] }, new AbortController().signal, 'search'] as const;

/** Runs 40 replays on a machine that stalls if more than `capacity` run at once. */
async function replayOnMachine(capacity: number) {
  let [running, peak] = [0, 0];
  const replay = throttled(
    async () => {
      running += 1;
      peak = Math.max(peak, running);
      const result = running > capacity ? stalled : passed;
      await setImmediate();
      running -= 1;
      return result;
    },
    10,
    60_000,
  );
  const results = await Promise.all(Array.from({ length: 40 }, () => replay(...call)));
  return { peak, outcomes: [...new Set(results.map(({ outcome }) => outcome))] };
}

test('reaches the full concurrency on an idle machine, and never exceeds it', async () => {
  expect(await replayOnMachine(Infinity)).toEqual({ peak: 10, outcomes: ['passed'] });
});

test('lowers the concurrency on a busy machine, so that every replay completes', async () => {
  expect(await replayOnMachine(2)).toEqual({ peak: 5, outcomes: ['passed'] });
});

test('gives up on a replay that stalls every time', async () => {
  const attempt = jest.fn(() => Promise.resolve(stalled));
  expect(await throttled(attempt, 10)(...call)).toBe(stalled);
  expect(attempt).toHaveBeenCalledTimes(5);
});

test('a replay that waits for a long time does not block the others', async () => {
  const slow = Promise.withResolvers<CaseResult>();
  const results = [slow.promise, Promise.resolve(passed)];
  const replay = throttled(() => results.shift() ?? Promise.resolve(stalled), 1, 10);
  const first = replay(...call);
  expect(await replay(...call)).toBe(passed);
  slow.resolve(passed);
  await first;
});
