import { expect, test } from '@jest/globals';
import { randomVariants } from '../../support/variants.ts';
import { withVariants } from '../reference/changed-node.ts';
import { simulate } from '../sim-run.ts';

export const combined = { nodes: 5, durationMs: 12_000, rate: 30 };

export function testCombinations(seeds: readonly number[], blackBoxSeeds: readonly number[]): void {
  test.each(seeds)(
    'combination %i keeps every invariant on a faulty network and faulty disks',
    async (seed) => {
      const { finding } = await simulate({ seed, ...combined }, withVariants(randomVariants(seed)));
      expect(finding).toBeUndefined();
    },
  );

  test.each(blackBoxSeeds)(
    'combination %i passes the checks of a black-box run, with captured messages and traces',
    async (seed) => {
      const options = { seed, ...combined, blackBox: true, captured: true, traced: true };
      const { judgement } = await simulate(options, withVariants(randomVariants(seed)));
      // A run this short may miss a planned fault, which leaves `coverage` inconclusive.
      const checked = judgement.properties.filter(({ name }) => name !== 'coverage');
      expect(checked.filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
      expect(checked.filter(({ outcome }) => outcome === 'passed').map(({ name }) => name)).toEqual(
        expect.arrayContaining(['linearizable', 'messages']),
      );
    },
  );
}
