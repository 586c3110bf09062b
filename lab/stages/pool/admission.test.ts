import { expect, test } from '@jest/globals';
import { Admission, type LoadSample } from './admission.ts';

const idle = {
  ms: 100,
  starting: 0,
  hasSuspect: false,
  lateShare: 0,
  busyShare: 0,
  startMs: 1_000,
  idleCores: 0,
};

/** Returns how many clusters run in each second of two minutes, if each lasts 15 s. */
function sizes(machine: (running: number, second: number) => Partial<LoadSample>, cores = 2): number[] {
  const admission = new Admission(64, cores);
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

test.each([
  [2, 4],
  [1, 2],
  [0.4, 1],
])('with %d cores and late statuses, the pool shrinks to %i', (cores, size) => {
  expect(Math.max(...sizes(() => ({ lateShare: 1 }), cores).slice(60))).toBe(size);
});

test.each([
  ['quick starts', 1_000, 1, 8],
  ['slow starts that need a core each', Infinity, 1, 2],
  ['slow starts that need a fifth of a core', Infinity, 0.2, 8],
  ['slow starts that only wait', 45_000, 0, 24],
])('%s overlap as far as the CPU allows', (_, startMs, coresEach, most) => {
  const machine = (running: number) => ({ starting: running, startMs, idleCores: 2 - coresEach * running });
  expect(Math.max(...sizes(machine))).toBe(most);
});

test.each([
  [0.3, 6],
  [1, 4],
])('clusters that start slowly and then need %d cores each grow to %i', (coresEach, most) => {
  const machine = (running: number) => ({ startMs: 8_000, idleCores: 2 - coresEach * running });
  expect(Math.max(...sizes(machine))).toBe(most);
});

test.each([
  ['a lasting limit of the event loop', () => ({ busyShare: 0.95, idleCores: 0.8 }), true],
  ['a full machine', () => ({ busyShare: 0.95, idleCores: 0.25 }), false],
  [
    'a pool that fills the machine',
    (second: number) => ({ busyShare: 0.95, idleCores: second < 4 ? 1 : 0.2 }),
    false,
  ],
  ['an idle driver', () => ({ busyShare: 0.3, idleCores: 1.5 }), false],
])('whether half a core is left for another driver, with %s', (_, machine, isLeft) => {
  const admission = new Admission(64, 2);
  const seen = Array.from({ length: 200 }, (_tick, tick) => {
    admission.admits({ ...idle, running: 10, ...machine(tick / 10) });
    return admission.idleCores;
  });
  expect(Math.max(...seen) >= 0.5).toBe(isLeft);
});
