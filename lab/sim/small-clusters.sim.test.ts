/** Recorded seeds of `testdata/small-clusters.ts`. `bench/small-clusters.ts` runs any number of others. */
import { expect, test } from '@jest/globals';
import { simulateSmallCluster } from './testdata/small-clusters.ts';

/** The leader of two voters removes itself, and the other learns of that commit only from its refusal of a vote. */
const removedLeaderRefuses = 442;
/** A removed voter is elected before it learns that its removal is committed, and commits a write. */
const removedVoterLeads = 1_139;

test.each([...Array.from({ length: 24 }, (_, at) => at + 1), removedLeaderRefuses, removedVoterLeads])(
  'seed %i accuses no correct node',
  async (seed) => {
    expect((await simulateSmallCluster(seed)).finding).toBeUndefined();
  },
);
