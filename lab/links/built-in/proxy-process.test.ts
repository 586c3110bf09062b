import { expect, test } from '@jest/globals';
import { beginningOf } from './proxy-process.ts';

test('the proxy gets the time of the run although the lab stands still between its readings of the clocks', () => {
  const beganNs = process.hrtime.bigint();
  let stalls = 3;
  const timeNs = (): number => {
    if (stalls-- > 0) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    return Number(process.hrtime.bigint() - beganNs);
  };
  const errorNs = Number(beganNs - beginningOf(timeNs));
  // The verdict allows the clocks to differ by a millisecond.
  expect(Math.abs(errorNs)).toBeLessThan(1e6);
});
