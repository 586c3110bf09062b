/**
 * Custom clusters, which users of the library implement. A cluster written for the lab's first release may
 * omit the methods that were added later.
 */
import { withoutDiskFaults } from '../support/check-outcome.ts';
import type { Cluster, ClusterOptions, AccessPath } from './cluster.ts';
import type { Endpoint } from '../adapters/endpoint.ts';
import { recordedGuarantees } from '../formats/history/guarantees.ts';

type AddedMembers =
  | 'endpoint'
  | 'diskFaultsSkipped'
  | 'cutPower'
  | 'stallDisk'
  | 'resumeDisk'
  | 'failDisk'
  | 'log';

type DeprecatedEndpointMethod = (node: string, via: AccessPath) => Endpoint;

export interface CustomCluster extends Omit<Cluster, AddedMembers>, Partial<Pick<Cluster, AddedMembers>> {
  /** @deprecated Use `endpoint`. A cluster must implement either `endpoint` or `door`. */
  door?: DeprecatedEndpointMethod;
  /** @deprecated Use `guarantees`. */
  readonly survivesPartialPartitions?: boolean;
  /** @deprecated Use `diskFaultsSkipped`. */
  readonly steadyPower?: string | undefined;
}

export type CreateCustomCluster = (options: ClusterOptions) => Promise<CustomCluster>;

/** Adds fallbacks for the missing methods to the cluster, and returns it. */
export function withFallbacks(cluster: CustomCluster): Cluster {
  const nothing = (): Promise<void> => Promise.resolve();
  const former: { readonly steadyPower?: string | undefined } = cluster;
  const cause = 'steadyPower' in former ? former.steadyPower : 'this cluster does not support power cuts';
  const substitutes: Pick<Cluster, AddedMembers | 'guarantees'> = {
    guarantees: recordedGuarantees(cluster),
    endpoint(node, via) {
      const before: { readonly door?: DeprecatedEndpointMethod } = cluster;
      if (before.door === undefined) throw new TypeError('a cluster needs the method endpoint()');
      return before.door(node, via);
    },
    diskFaultsSkipped: cause === undefined ? undefined : withoutDiskFaults(cause),
    cutPower: (node) => cluster.kill(node),
    stallDisk: nothing,
    resumeDisk: nothing,
    failDisk: nothing,
    log: (node) => cluster.output(node),
  };
  const missing = Object.entries(substitutes).filter(([name]) => !(name in cluster));
  return Object.assign(cluster, Object.fromEntries(missing)) as Cluster;
}
