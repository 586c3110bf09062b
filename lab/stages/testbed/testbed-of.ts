/** Gives a built node its hosts. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { whyNoFakePeers } from './fake-peers.ts';
import { withoutSearch, type VirtualHost } from './host.ts';
import { realHost } from './real-host.ts';
import type { LocalTestbed } from './testbed.ts';

export const noSimulation = withoutSearch(
  "the simulator runs only a raft.go of MIT's course or TinyKV, or a node that implements docs/reference/simulation-protocol.md",
);

export async function testbedOf<Simulator = never>(
  node: BuiltNode,
  virtual: VirtualHost<Simulator> | Skip = noSimulation,
): Promise<LocalTestbed<Simulator>> {
  const { unmapped } = 'unmapped' in virtual ? virtual : node;
  return { node, real: realHost(node), virtual, noFakePeers: await whyNoFakePeers({ ...node, unmapped }) };
}
