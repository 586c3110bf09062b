/** Clusters that users of the library bring. Those written for the first release lack methods that came later. */
import type { Cluster, ClusterOptions, Entrance } from './cluster.ts';
import type { Endpoint } from './adapters/endpoint.ts';

type Later = 'endpoint' | 'steadyPower' | 'cutPower' | 'stallDisk' | 'resumeDisk' | 'failDisk' | 'log';

type Door = (node: string, entrance: Entrance) => Endpoint;

export interface OwnCluster extends Omit<Cluster, Later>, Partial<Pick<Cluster, Later>> {
  /** @deprecated It is called `endpoint`. A cluster has one of the two. */
  door?: Door;
}

export type CreateOwnCluster = (options: ClusterOptions) => Promise<OwnCluster>;

/** The same cluster, with substitutes for the methods that it lacks. */
export function completed(cluster: OwnCluster): Cluster {
  const nothing = (): Promise<void> => Promise.resolve();
  const substitutes: Pick<Cluster, Later> = {
    endpoint(node, entrance) {
      const before: { readonly door?: Door } = cluster;
      if (before.door === undefined) throw new TypeError('a cluster needs the method endpoint()');
      return before.door(node, entrance);
    },
    steadyPower: 'this cluster cannot take the power of a disk',
    cutPower: (node) => cluster.kill(node),
    stallDisk: nothing,
    resumeDisk: nothing,
    failDisk: nothing,
    log: (node) => cluster.output(node),
  };
  const lacking = Object.entries(substitutes).filter(([name]) => !(name in cluster));
  return Object.assign(cluster, Object.fromEntries(lacking)) as Cluster;
}
