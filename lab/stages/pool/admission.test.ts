import { expect, test } from '@jest/globals';
import { Admission, type LoadSample } from './admission.ts';

const gibibyte = 2 ** 30;
const idle = {
  ms: 100,
  starting: 0,
  hasSuspect: false,
  lateShare: 0,
  busyShare: 0,
  freeBytes: 64 * gibibyte,
};

/** Returns how many clusters run in each second of two minutes, if each lasts 15 s. */
function sizes(machine: (running: number, second: number) => Partial<LoadSample>): number[] {
  const admission = new Admission(64);
  let ends: number[] = [];
  return Array.from({ length: 1_200 }, (_, tick) => {
    ends = ends.filter((end) => end > tick);
    if (admission.admits({ ...idle, running: ends.length, ...machine(ends.length, tick / 10) }))
      ends.push(tick + 150);
    return ends.length;
  }).filter((_, tick) => tick % 10 === 0);
}

test.each([
  ['late statuses', (running: number) => ({ lateShare: running > 20 ? 0.9 : 0 })],
  ['a busy event loop', (running: number) => ({ busyShare: running / 22 })],
  ['memory', (running: number) => ({ freeBytes: (32 - running) * gibibyte })],
])('the pool soon stays near the limit that is set by %s', (_, machine) => {
  expect(
    sizes(machine)
      .slice(5)
      .filter((size) => size < 10 || size > 25),
  ).toEqual([]);
});

test('the pool gives way to another program, and grows again', () => {
  const counts = sizes((running, second) => ({
    lateShare: Number(running > 20 || (second > 20 && second < 60)),
  }));
  expect(counts[59]).toBeLessThanOrEqual(4);
  expect(Math.max(...counts.slice(60))).toBeGreaterThan(15);
});

test('a suspected stall keeps new clusters out only while nodes are late', () => {
  expect(sizes(() => ({ hasSuspect: true, lateShare: 0.4 })).at(-1)).toBe(0);
  expect(sizes(() => ({ hasSuspect: true })).at(-1)).toBeGreaterThan(60);
});
