/** Runs a part of `make variants`. */
import { expect, test } from '@jest/globals';
import { campaign } from './testdata/variant-campaign-tests.ts';

test('the conformance tests accuse no random combination of variants, and the campaign can be resumed', async () => {
  await campaign(1);
  const { seeds } = await campaign(2, '--resume');
  expect(seeds).toEqual([1, 2]);
});
