/** A testbed as the simulator's own stages see it. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { hostFor, isHost, type LocalTestbed, type Testbed } from '../../stages/testbed/testbed.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { ClockedSimulator, Simulator } from '../simulator/simulator.ts';

export interface SimTestbed extends Testbed<Simulator> {
  /** Set for a key-value service, which has no host, and runs only with separate clocks. */
  readonly service?: ClockedSimulator | Skip;
  /** Set while its scenarios with separate clocks run on processes or containers. */
  readonly stepped?: true;
}

export type LocalSimTestbed = LocalTestbed<Simulator>;

/** Returns what simulates the node with separate clocks, or why nothing can. */
export function clockedSimulator({ service, virtual }: SimTestbed): ClockedSimulator | Skip {
  return (
    service ??
    (isHost(virtual) ? (virtual.whyNot({ kind: 'separate-clocks' }) ?? virtual.simulator) : virtual)
  );
}

/** Returns the testbed with its built node, if its scenarios with separate clocks run on processes or containers. */
export function steppedTestbed(testbed: SimTestbed): (SimTestbed & { readonly node: BuiltNode }) | undefined {
  const host = testbed.service === undefined ? hostFor(testbed, { kind: 'separate-clocks' }) : undefined;
  return host !== undefined && 'node' in host ? { ...testbed, node: host.node, stepped: true } : undefined;
}
