import { expect, test } from '@jest/globals';
import { LimitExceeded } from '../../../sim/cluster/limits.ts';
import { Backlog } from './backlog.ts';

function handleEvents(elapsedMs: (event: number) => number, cpuMs: number | undefined): void {
  const backlog = new Backlog({ cpuMeter: () => () => cpuMs }, 10);
  for (let event = 0; event < 1_000; event += 1) backlog.add('tick', elapsedMs(event));
}

test.each([20, undefined])('a guest that is always slow is stopped, with a CPU time of %s', (cpuMs) => {
  expect(() => handleEvents(() => 20, cpuMs)).toThrow(LimitExceeded);
});

test('a guest that waits for a CPU goes on', () => {
  expect(() => handleEvents(() => 2_000, 1)).not.toThrow();
});

test('a suspended lab stops no guest, even without its CPU time', () => {
  expect(() => handleEvents((event) => (event % 100 === 0 ? 60_000 : 1), undefined)).not.toThrow();
});
