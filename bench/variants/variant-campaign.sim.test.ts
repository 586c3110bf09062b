/** Runs a part of `make variants`. */
import { expect, test } from '@jest/globals';
import { runVariantCampaign } from './variant-campaign.ts';
import { exitCodeOfTally } from './variant-tally.ts';

test('the conformance tests accuse no random combination of variants, and the campaign can be resumed', async () => {
  const save = () => undefined;
  const earlier = await runVariantCampaign(
    { firstSeed: 1, seeds: 1 },
    { sample: 60 },
    { earlier: undefined, save },
  );
  const tally = await runVariantCampaign({ firstSeed: 1, seeds: 2 }, { sample: 60 }, { earlier, save });
  expect(tally).toMatchObject({ seeds: [1, 2], accusations: [] });
  expect(exitCodeOfTally(tally)).toBe(0);
});
