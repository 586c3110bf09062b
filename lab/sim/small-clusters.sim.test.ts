/** Recorded seeds of `testdata/small-clusters.ts`. `bench/small-clusters.ts` runs any number of others. */
import { expect, test } from '@jest/globals';
import { simulateSmallCluster } from './testdata/small-clusters.ts';

test.each(Array.from({ length: 24 }, (_, at) => at + 1))('seed %i accuses no correct node', async (seed) => {
  expect((await simulateSmallCluster(seed)).finding).toBeUndefined();
});
