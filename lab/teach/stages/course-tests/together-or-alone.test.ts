import { setImmediate } from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { togetherOrAlone } from './together-or-alone.ts';

/** Runs three tests that fail, on a machine that has room for this many. */
async function outcomes(room: number, width: number) {
  let running = 0;
  let runs = 0;
  const results = await togetherOrAlone(['a', 'b', 'c'], width, async () => {
    runs += 1;
    running += 1;
    await setImmediate();
    const isOverloaded = running > room;
    await setImmediate();
    running -= 1;
    return { inRealTime: isOverloaded ? 'overloaded' : 'failed' } as const;
  });
  return { runs, results: [...new Set([...results.values()].map(({ inRealTime }) => inRealTime))] };
}

test.each([
  ['that overload each other get their results alone', 1, 3, { runs: 6, results: ['failed'] }],
  ['that have room run once', 3, 3, { runs: 3, results: ['failed'] }],
  ['on a busy machine stay without a result', 0, 3, { runs: 4, results: ['overloaded'] }],
  ['that ran alone are not repeated', 0, 1, { runs: 3, results: ['overloaded'] }],
])('tests %s', async (_, room, width, expected) => {
  expect(await outcomes(room, width)).toEqual(expected);
});
