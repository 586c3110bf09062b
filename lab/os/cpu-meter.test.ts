import { expect } from '@jest/globals';
import { testOnLinux } from '../support/testing/test-with.ts';
import { cpuMeter } from './cpu-meter.ts';

const test = testOnLinux('measuring CPU time with /proc');

test('counts the CPU time of the matching processes, and of no others', () => {
  const meters = [process.pid, -1].map((wanted) => cpuMeter(({ pid }) => pid === wanted));
  const start = process.cpuUsage();
  while (process.cpuUsage(start).user < 50_000);
  expect(meters.map((usedMs) => (usedMs?.() ?? 0) > 0)).toEqual([true, false]);
});
