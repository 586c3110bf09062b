import { expect, test } from '@jest/globals';
import { clientRoles } from '../registers/generator.ts';
import type { Completion, RegisterRequest } from '../workload.ts';
import { mixed } from './mixed.ts';

const acknowledge = (): Completion => ({ type: 'ok', value: null });

function drive({ rate = 400, seconds = 60, valueBytesMax = 65_536, respond = acknowledge } = {}) {
  const roles = clientRoles(50, ['n1', 'n2', 'n3', 'n4', 'n5']);
  const requests: RegisterRequest[] = [];
  const elapsedMs = () => (1_000 * requests.length) / rate;
  const run = mixed.start({ seed: 1, roles, keys: 5, voters: 5, valueBytesMax, elapsedMs });
  while (requests.length < rate * seconds) {
    const request = run.next(requests.length % roles.length);
    run.completed?.(request, respond());
    requests.push(request);
  }
  const once = requests.filter(({ key }) => key.startsWith('w'));
  const writes = once.filter((request) => request.f === 'write');
  const lengths = writes.map(({ value }) => value.length);
  const bytes = lengths.reduce((sum, length) => sum + length, 0);
  return { requests, once, writes, lengths, bytes, finalReads: run.finalReads?.() ?? [] };
}

const usual = drive();

test('writes each key once, samples the keys, and finally reads them all', () => {
  const keys = usual.writes.map(({ key }) => key);
  expect(new Set(keys).size).toBe(keys.length);
  expect(keys.length).toBeGreaterThan(1_024);
  expect(usual.finalReads).toEqual(keys);
  expect(usual.once.filter(({ f }) => f === 'read').length).toBeGreaterThan(1_000);
  expect(usual.once.length / usual.requests.length).toBeLessThan(0.2);
});

test('builds a state of several snapshot chunks, which stays bounded', () => {
  expect(usual.bytes).toBeGreaterThan(2 * 256 * 1_024);
  expect(Math.max(...usual.lengths)).toBe(65_536);
  const long = drive({ seconds: 240 });
  expect(long.bytes).toBeLessThan(2 ** 20);
  expect(long.writes.length / usual.writes.length).toBeCloseTo(2, 1);
});

test('gives a slow store no more keys than it can serve in 20 s', () => {
  const { length } = drive({ rate: 10 }).finalReads;
  expect(length).toBeGreaterThan(20);
  expect((5 * length) / 10).toBeLessThan(20);
});

test('keeps to the longest value that the store accepts', () => {
  expect(Math.max(...drive({ seconds: 5, valueBytesMax: 200 }).lengths)).toBe(200);
});

test('writes no new key to a store that serves nothing', () => {
  expect(drive({ seconds: 5, respond: () => ({ type: 'fail' }) }).once).toEqual([]);
});
