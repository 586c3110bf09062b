import { expect, test } from '@jest/globals';
import type { Cluster } from '../../cluster/cluster.ts';
import { allCases } from '../../conformance/cases/all-cases.ts';
import { runCasesInVirtualTime } from '../conformance.ts';

/** Makes the node's first RPC undecodable in every test case, but not while the lab probes the node. */
function withUndecodableRpcs(): (cluster: Cluster) => Cluster {
  let harnesses = 0;
  return (cluster) => {
    const playPeers = cluster.playPeers?.bind(cluster);
    if (playPeers === undefined) throw new Error('the cluster has no fake peers');
    const garbled: Cluster['playPeers'] = (node, events) => {
      harnesses += 1;
      if (harnesses === 1) return playPeers(node, events);
      return playPeers(node, { ...events, onCall: (to) => events.onBadLine(to, 'unknown-type') });
    };
    return Object.assign(cluster, { playPeers: garbled });
  };
}

test('a message that the lab cannot decode is no violation: the test case is skipped, with the cause', async () => {
  const cases = allCases.filter(({ name }) => name === 'leads-and-commits');
  expect(await runCasesInVirtualTime({ seed: 1, cases, wrapCluster: withUndecodableRpcs() })).toMatchObject([
    { outcome: 'skipped', reason: expect.stringContaining('unknown-type') },
  ]);
});
