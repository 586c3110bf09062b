import { expect, test } from '@jest/globals';
import type { Adapter, LaunchSettings } from './adapter.ts';
import { initialDataOf } from './data-files.ts';

const prepared = (prepareNode: () => unknown) =>
  initialDataOf({ prepareNode } as unknown as Adapter, { id: 'n1' } as LaunchSettings);

test('lists each directory once, before its contents', async () => {
  const entries = await prepared(() => Promise.resolve({ 'a/b/one': '1', 'a/two': Uint8Array.of(2) }));
  expect(entries.map(({ path, content }) => [path, content?.length])).toEqual([
    ['a', undefined],
    ['a/b', undefined],
    ['a/b/one', 1],
    ['a/two', 1],
  ]);
});

test.each([
  undefined,
  { file: 7 },
  { '../file': '' },
  { '/file': '' },
  { ['x'.repeat(91)]: '' },
  { a: '', 'a/b': '' },
])('rejects %j as a usage error', async (files) => {
  await expect(prepared(() => files)).rejects.toMatchObject({ code: 'usage' });
});

test('reports the error of an adapter that throws', async () => {
  await expect(prepared(() => Promise.reject(new Error('no-template')))).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining('no-template'),
  });
});
