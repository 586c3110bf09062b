/** Runs a part of `make variants`. */
import { expect, test } from '@jest/globals';
import { raftLab } from '../../cli/testdata/command-line.ts';
import type { VariantTally } from './variant-tally.ts';
import { isNightly } from '../../support/testing/nightly.ts';

async function campaign(seeds: number, ...flags: readonly string[]): Promise<VariantTally> {
  const options = ['--seeds', `${seeds}`, '--sample', '60', '--workers', '1', '--json'];
  const { exitCode, stdout } = await raftLab(['sim', '--variants', ...options, ...flags]);
  const tally = JSON.parse(stdout) as VariantTally;
  expect(tally.accusations).toEqual([]);
  expect(exitCode).toBe(0);
  return tally;
}

test('the conformance tests accuse no random combination of variants, and the campaign can be resumed', async () => {
  await campaign(1);
  const length = isNightly ? 45 : 2;
  const { seeds, byCase } = await campaign(length, '--resume');
  expect(seeds).toEqual(Array.from({ length }, (_, at) => at + 1));
  // Only many combinations give every test case a node that it applies to.
  if (isNightly) expect(Object.keys(byCase).filter((name) => byCase[name]?.passed === 0)).toEqual([]);
}, 900_000);
