/** Gives a built node its hosts. The virtual host is imported lazily, because it is slow to load. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { LocalTestbed, Testbed, TestedNode } from './testbed.ts';
import type { OpenPool } from '../../sim/stages/virtual-search.ts';
import type { Simulator } from '../../sim/simulator/simulator.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { fileStore } from '../../sim/stages/file-store.ts';
import { realHost, searchRemedy } from './real-host.ts';
import { whyNoFakePeers } from './fake-peers.ts';

export const notSimulated = (reason: string): Skip => ({ reason, remedy: searchRemedy });

export const noSimulation = notSimulated(
  "the simulator runs only a raft.go of MIT's course or TinyKV, or a node that implements docs/reference/simulation-protocol.md",
);

/** @param openPool lets a search use further cores */
export async function testbedOf(
  node: BuiltNode,
  simulator: Simulator | Skip = noSimulation,
  openPool?: OpenPool,
): Promise<LocalTestbed> {
  const testbed = await virtualTestbedOf(node, simulator, openPool);
  const { unmapped } = 'unmapped' in simulator ? simulator : node;
  return { ...testbed, node, real: realHost(node), noFakePeers: await whyNoFakePeers({ ...node, unmapped }) };
}

export async function virtualTestbedOf(
  node: TestedNode,
  simulator: Simulator | Skip,
  openPool?: OpenPool,
): Promise<Testbed> {
  const store = fileStore(node);
  const real = { reason: 'the node was built only for virtual time', remedy: 'Use verify.' };
  if ('reason' in simulator) return { node, store, real, virtual: simulator };
  const { virtualHost } = await import('../../sim/stages/virtual-host.ts');
  return { node, store, real, virtual: virtualHost({ simulator, store }, openPool) };
}
