import { expect, test } from '@jest/globals';
import { localReaders, simulateStore, storeEpisode } from './local-reads.ts';

/** An episode may prove nothing, for example if too few of its operations succeed. */
const undecidedShareMax = 0.02;

export function testLocalReaders(seeds: readonly number[]): void {
  test(`${seeds.length} episodes from seed ${seeds[0]} accuse no node that declares its local reads`, async () => {
    const open: { seed: number; verdict: string; message: string | undefined }[] = [];
    for (const seed of seeds) {
      const localReads = seed % 3 === 0 ? 'followers' : 'all';
      const { verdict, finding } = await simulateStore(
        localReaders[localReads],
        storeEpisode(seed),
        localReads,
      );
      if (verdict !== 'pass') open.push({ seed, verdict, message: finding?.message });
    }
    expect(open.filter(({ verdict }) => verdict !== 'undecided')).toEqual([]);
    expect(open.slice(undecidedShareMax * seeds.length)).toEqual([]);
  });
}
