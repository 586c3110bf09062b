/** How the containers of a cluster are connected: by assigned links or by transparent ones. */
import type Docker from 'dockerode';
import type { NodeId } from '../../formats/history/history.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { LabError } from '../../support/lab-error.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import type { NodeLog } from '../supervisor/node-log.ts';
import type { SupervisedClusterOptions } from '../supervisor/supervised-cluster.ts';
import type { Watchdog } from '../../os/watchdog/watchdog.ts';
import type { LabContainer } from './lab-container.ts';
import type { EngineSystem } from './lab-machine.ts';
import type { LabNetworks } from './networks.ts';
import type { StartedToxiproxy } from './toxiproxy-container.ts';
import type { NodeAddresses } from '../../adapters/addressing.ts';
import type { HostedNode } from '../supervisor/member.ts';

export interface TopologySetting {
  readonly engine: Docker;
  readonly system: EngineSystem;
  readonly options: ClusterOptions;
  readonly proxyImage: string;
  readonly proxyLog: NodeLog;
  readonly watchdog: Watchdog;
  /** Disposed of together with the cluster. */
  readonly resources: AsyncDisposableStack;
}

export interface DockerTopology extends Pick<SupervisedClusterOptions, 'links' | 'peerBytesSent'> {
  readonly networks: LabNetworks;
  readonly server: StartedToxiproxy;
  readonly fakePeers?: ReadonlyMap<NodeId, string>;
  readonly captureSkipped?: Skip;
  /** Resolves if a part other than Toxiproxy fails. */
  readonly failure?: Promise<LabError>;
  addressesOf(node: NodeId): Omit<NodeAddresses, 'data'>;
  /** Puts a container into the node's network. */
  connect(container: LabContainer, node: Pick<HostedNode, 'id' | 'hosts'>): LabContainer;
}

/** The settings of the container that owns a node's network. */
export const nodeNetworkConfig = {
  // Nodes find each other in their hosts files. These settings make every DNS lookup fail quickly.
  Dns: ['127.0.0.1'],
  DnsOptions: ['timeout:1', 'attempts:1'],
  // The network outlives the node. Without this setting, connections in TIME_WAIT would keep a restarted node
  // from listening, unless it sets SO_REUSEADDR.
  Sysctls: { 'net.ipv4.tcp_max_tw_buckets': '0' },
};
