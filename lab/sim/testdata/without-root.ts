import type { Cluster } from '../../cluster/cluster.ts';

/**
 * Makes a simulated cluster behave like processes run without root: a power cut is only a kill, and disk
 * faults do nothing.
 */
export function withoutRoot(cluster: Cluster): Cluster {
  const nothing = (): Promise<void> => Promise.resolve();
  return Object.assign(cluster, {
    steadyPower: 'no root',
    cutPower: (node: string) => cluster.kill(node),
    stallDisk: nothing,
    failDisk: nothing,
  });
}
