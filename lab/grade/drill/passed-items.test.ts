import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { smallRubric } from '../testdata/small-class.ts';
import { itemKey, writePassed, partsLeft, readPassed } from './passed-items.ts';

let store: string;
beforeAll(async () => {
  store = await mkdtemp(join(tmpdir(), 'raft-lab-drill-'));
});
afterAll(() => rm(store, { recursive: true, force: true }));

const left = (passed: readonly string[], only?: readonly string[]): string[] =>
  partsLeft(smallRubric, new Set(passed), only).flatMap((part) =>
    part.items.map((item) => itemKey(part, item)),
  );

test('a drill skips the items that already passed, except the very first item', () => {
  const all = ['contract/starts', 'contract/rest', 'reads/deposed', 'reads/fresh', 'once/retries'];
  expect(left([])).toEqual(all);
  expect(left(['contract/starts', 'contract/rest', 'reads/deposed'])).toEqual([
    'contract/starts',
    'reads/fresh',
    'once/retries',
  ]);
});

test('a part that the user selects is run in full, even if some of its items passed before', () => {
  expect(left(['reads/deposed'], ['reads'])).toEqual(['contract/starts', 'reads/deposed', 'reads/fresh']);
});

test('passed items are stored per node', async () => {
  await writePassed(store, '--cmd ./mine', new Set(['contract/starts']));
  await writePassed(store, '--cmd ./yours', new Set());
  expect([...(await readPassed(store, '--cmd ./mine'))]).toEqual(['contract/starts']);
  expect([...(await readPassed(store, '--cmd ./another'))]).toEqual([]);
  await writeFile(join(store, 'drill.json'), '{"--cmd ./mine": 3}');
  await expect(readPassed(store, '--cmd ./mine')).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(join(store, 'drill.json')),
  });
});
