import { expect, jest, test } from '@jest/globals';
import { unlessPassedRecently } from './recent-passes.ts';

test('a pass is remembered for a while, and a problem is not', async () => {
  let nowMs = 0;
  using _ = jest.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const check = (problem?: string): Promise<string | undefined> =>
    unlessPassedRecently('a second', () => {
      nowMs += 1_000;
      return Promise.resolve(problem);
    });
  expect([await check('broken'), await check('broken'), await check()]).toEqual([
    'broken',
    'broken',
    undefined,
  ]);
  nowMs += 49_000;
  expect(await check('broken again')).toBeUndefined();
  nowMs += 2_000;
  expect(await check('broken again')).toBe('broken again');
});
