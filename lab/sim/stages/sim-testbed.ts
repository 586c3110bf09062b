/** A testbed as the simulator's own stages see it. */
import { noSeparateClocks } from '../../stages/testbed/host.ts';
import {
  hostFor,
  isHost,
  simulatorIn,
  type LocalTestbed,
  type Testbed,
} from '../../stages/testbed/testbed.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { ClockedSimulator, Simulator } from '../simulator/simulator.ts';

export interface SimTestbed extends Testbed<Simulator> {
  /** Set for a key-value service, which has no host, and runs only with separate clocks. */
  readonly service?: ClockedSimulator | Skip;
}

export type LocalSimTestbed = LocalTestbed<Simulator>;

/** Returns what runs the node with separate clocks, or why nothing can. */
export function clockedSimulator(testbed: SimTestbed): ClockedSimulator | Skip {
  if (testbed.service !== undefined) return testbed.service;
  const host = hostFor(testbed, { kind: 'separate-clocks' });
  if (isHost(host)) return simulatorIn(testbed) ?? noSeparateClocks;
  return isHost(testbed.virtual) ? host : { ...noSeparateClocks, reason: host.reason };
}
