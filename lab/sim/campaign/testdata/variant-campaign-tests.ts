/** Shared by `variant-campaign.sim.test.ts` and `variant-campaign.soak.test.ts`. */
import { expect } from '@jest/globals';
import { raftLab } from '../../../cli/testdata/command-line.ts';
import type { VariantTally } from '../variant-tally.ts';

export async function campaign(seeds: number, ...flags: readonly string[]): Promise<VariantTally> {
  const options = ['--seeds', `${seeds}`, '--sample', '60', '--workers', '1', '--json'];
  const { exitCode, stdout } = await raftLab(['sim', '--variants', ...options, ...flags]);
  const tally = JSON.parse(stdout) as VariantTally;
  expect(tally.accusations).toEqual([]);
  expect(exitCode).toBe(0);
  return tally;
}
