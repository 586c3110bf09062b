import type { Cluster } from '../../cluster/cluster.ts';
import { withoutDiskFaults } from '../../support/check-outcome.ts';

/**
 * Makes a simulated cluster behave like a cluster of real processes without root privileges: a power cut only
 * kills the node, and disk faults have no effect.
 */
export function withoutRoot(cluster: Cluster): Cluster {
  const nothing = (): Promise<void> => Promise.resolve();
  return Object.assign(cluster, {
    diskFaultsSkipped: withoutDiskFaults('no root'),
    cutPower: (node: string) => cluster.kill(node),
    stallDisk: nothing,
    failDisk: nothing,
  });
}
