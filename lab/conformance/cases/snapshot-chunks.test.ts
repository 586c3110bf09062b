import { expect, test } from '@jest/globals';
import type { PeerEvents } from '../../adapters/peers/peer-simulator.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { runCasesInVirtualTime } from '../../sim/conformance.ts';
import { allCases } from './all-cases.ts';

test('a test case for chunks is skipped if the lab assembles them', async () => {
  const wrapCluster = (cluster: Cluster): Cluster => {
    const playPeers = cluster.playPeers?.bind(cluster);
    return Object.assign(cluster, {
      playPeers: async (node: string, events: PeerEvents) =>
        Object.assign((await playPeers?.(node, events)) ?? {}, { assemblesChunks: true }),
    });
  };
  const cases = allCases.filter(({ name }) => name === 'repeated-piece-harmless');
  expect(await runCasesInVirtualTime({ seed: 1, cases, wrapCluster })).toMatchObject([
    { outcome: 'skipped', cause: 'feature' },
  ]);
});
