import { expect, test } from '@jest/globals';
import { hasLinuxFacilities } from '../support/linux-facilities.ts';
import { cpuMeter } from './cpu-meter.ts';

const testOnLinux = hasLinuxFacilities() ? test : test.skip;

testOnLinux('counts the CPU time of the matching processes, and of no others', () => {
  const meters = [process.pid, -1].map((wanted) => cpuMeter(({ pid }) => pid === wanted));
  const start = process.cpuUsage();
  while (process.cpuUsage(start).user < 50_000);
  expect(meters.map((usedMs) => (usedMs?.() ?? 0) > 0)).toEqual([true, false]);
});
