import { expect, test } from '@jest/globals';
import { removeChunks } from './remove-chunks.ts';

const items = Array.from({ length: 21 }, (_, at) => at);

test.each([[[]], [[0]], [[3, 4, 20]], [items]])(
  'keeps exactly the needed items %j',
  async (needed: number[]) => {
    const kept = await removeChunks(items, (rest) =>
      Promise.resolve(needed.every((item) => rest.includes(item))),
    );
    expect(kept).toEqual(needed);
  },
);

test('removes an item that only a removed item needed', async () => {
  const failing = new Set(['b', 'bc']);
  expect(await removeChunks(['a', 'b', 'c'], (rest) => Promise.resolve(failing.has(rest.join(''))))).toEqual([
    'b',
  ]);
});
