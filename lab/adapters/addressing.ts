/** The part of an adapter that concerns the network. */
import type { Adapter, LaunchSettings } from './adapter.ts';

/** A node's listening addresses, its data directory, and the address at which it reaches each peer. */
export type NodeAddresses = Pick<
  LaunchSettings,
  'peers' | 'listenPeer' | 'listenClient' | 'data' | 'extraPorts' | 'ips' | 'mountedAt' | 'clientAddresses'
>;

/** Whether the adapter cannot work on assigned links. */
export function needsTransparentLinks({
  links,
  ports,
  localhost,
  extraPorts = [],
}: Partial<Adapter>): boolean {
  return links === 'transparent' || ports !== undefined || localhost === true || extraPorts.length > 0;
}
