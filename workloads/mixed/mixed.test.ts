import { expect, test } from '@jest/globals';
import { clientRoles } from '../registers/generator.ts';
import type { Completion, RegisterRequest, VariedData } from '../workload.ts';
import { mixed } from './mixed.ts';
import { dataKinds, isUnusualValue, specialKeys, unusualKeys, unusualValues } from './unusual-data.ts';

function valueOf(request: RegisterRequest): string | null {
  if (request.f === 'read') return null;
  return request.f === 'cas' ? request.to : request.value;
}

const acknowledge = (request: RegisterRequest): Completion => ({ type: 'ok', value: valueOf(request) });

function drive(
  { rate = 400, seconds = 60, valueBytesMax = 65_536, respond = acknowledge } = {},
  data?: VariedData,
) {
  const roles = clientRoles(50, ['n1', 'n2', 'n3', 'n4', 'n5']);
  const requests: RegisterRequest[] = [];
  const elapsedMs = () => (1_000 * requests.length) / rate;
  const run = mixed.start({ seed: 1, roles, keys: 5, voters: 5, valueBytesMax, elapsedMs, data });
  while (requests.length < rate * seconds) {
    const request = run.next(requests.length % roles.length);
    run.completed?.(request, respond(request));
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

const varied = drive({}, { kinds: dataKinds, combines: true });
const lastingWrites = ({ requests }: typeof varied) =>
  requests.filter(({ f, key }) => f !== 'read' && !key.startsWith('x'));

test('reads back every unusual key and value, without more final reads', () => {
  const last = new Map(lastingWrites(varied).map((write) => [write.key, valueOf(write)]));
  const keys = [...specialKeys, ...dataKinds.flatMap((kind) => unusualKeys(kind, 'u0'))];
  expect(varied.finalReads).toEqual([...last.keys()]);
  expect(varied.finalReads).toEqual(expect.arrayContaining(keys));
  expect([...last.values()]).toEqual(expect.arrayContaining(dataKinds.flatMap(unusualValues)));
  expect(varied.finalReads.length).toBeLessThanOrEqual(usual.finalReads.length + 1);
});

test('changes a few keys in both ways, and never to an earlier value', () => {
  const changed = [...Map.groupBy(lastingWrites(varied), ({ key }) => key).values()].filter(
    ({ length }) => length > 1,
  );
  expect(changed.length).toBeLessThan(varied.finalReads.length / 5);
  expect(new Set(changed.map(([, second]) => second?.f))).toEqual(new Set(['write', 'cas']));
  expect(changed.filter((writes) => new Set(writes.map(valueOf)).size < writes.length)).toEqual([]);
});

test('sends a store only the data that it accepts, and only as it was tried', () => {
  const unusual = lastingWrites(
    drive({ seconds: 20 }, { kinds: ['empty-values', 'case-keys'], combines: false }),
  ).map((write) => {
    const values = [valueOf(write), write.f === 'cas' ? write.from : null].filter(
      (value) => value !== null && isUnusualValue(value),
    );
    return `${write.f} ${write.key.replace(/\d+/, '')} ${JSON.stringify(values)}`;
  });
  expect(new Set(unusual)).toEqual(
    new Set(['write w []', 'cas w []', 'write w [""]', 'write uk []', 'write uK []']),
  );
});
