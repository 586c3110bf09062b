import type { Cluster } from '../../cluster/cluster.ts';

/** Makes a simulated cluster behave like processes of an ordinary user: a power cut is a kill, and disks never fail. */
export function withoutRoot(cluster: Cluster): Cluster {
  const nothing = (): Promise<void> => Promise.resolve();
  return Object.assign(cluster, {
    steadyPower: 'no root',
    cutPower: (node: string) => cluster.kill(node),
    stallDisk: nothing,
    failDisk: nothing,
  });
}
