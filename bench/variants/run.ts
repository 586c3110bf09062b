/**
 * `make variants`: looks for false accusations of the reference node's legal variants (docs/evidence/variants.md). Exits
 * with 1 for an accusation, and with 3 if some combination passed no test case.
 */
import { parseArgs } from 'node:util';
import { openCheckpoint } from '../support/checkpoint.ts';
import { countOf } from '../support/session.ts';
import { runVariantCampaign } from './variant-campaign.ts';
import { describeTally, exitCodeOfTally } from './variant-tally.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '2000' },
    'first-seed': { type: 'string', default: '1' },
    variant: { type: 'string' },
    sample: { type: 'string' },
    only: { type: 'string' },
    resume: { type: 'boolean', default: false },
  },
});
const { variant, sample, only } = values;
const tally = await runVariantCampaign(
  { firstSeed: countOf('--first-seed', values['first-seed']), seeds: countOf('--seeds', values.seeds) },
  { variant, sample: sample === undefined ? undefined : countOf('--sample', sample), only },
  openCheckpoint('variants', values.resume),
);
process.stdout.write(describeTally(tally));
process.exitCode = exitCodeOfTally(tally);
