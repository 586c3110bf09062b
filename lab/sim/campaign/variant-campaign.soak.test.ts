/**
 * Many combinations of variants against the test cases.
 * @background
 */
import { expect, test } from '@jest/globals';
import { campaign } from './testdata/variant-campaign-tests.ts';

test('among many combinations, each test case has one that it passes', async () => {
  const { byCase } = await campaign(45);
  expect(Object.keys(byCase).filter((name) => byCase[name]?.passed === 0)).toEqual([]);
});
