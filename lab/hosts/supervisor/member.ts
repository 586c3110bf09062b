/** Puts one node of a `SupervisedCluster` together: its host, supervisor, log and endpoints. */
import { AdapterEndpoint } from '../../adapters/adapter-endpoint.ts';
import type { Exec, Launch, LaunchSettings } from '../../adapters/adapter.ts';
import type { NodeAddresses } from '../../adapters/addressing.ts';
import { initialDataOf, type DataEntry } from '../../adapters/data-files.ts';
import type { Endpoint, TlsOptions } from '../../adapters/endpoint.ts';
import { HttpEndpoint, type Dial } from '../../adapters/http-endpoint.ts';
import { createHandle } from '../../adapters/node-handle.ts';
import { MembershipCoordinator, type CoordinatedCluster } from '../../adapters/membership/coordinator.ts';
import type { AccessPath, Cluster, ClusterOptions, NodeExit } from '../../cluster/cluster.ts';
import { validExcuse } from '../../cluster/exits.ts';
import type { Disk, NodeDisks } from '../../disks/disk.ts';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import type { Stepper } from '../../disks/stepper.ts';
import type { ExitExcuse, NodeId } from '../../formats/history/history.ts';
import { contractGuarantees, type Guarantees } from '../../formats/history/guarantees.ts';
import type { Links } from '../../network/links.ts';
import type { ShortageWatch } from '../../os/limits/shortage-watch.ts';
import type { LabError } from '../../support/lab-error.ts';
import { beginAfterStart } from './after-start.ts';
import { hostsOf, launchOf, settingsOf } from './launch.ts';
import { lineReader } from './line-reader.ts';
import type { NodeHost } from './node-host.ts';
import { NodeLog } from './node-log.ts';
import { NodeSupervisor, type LinkGate } from './node-supervisor.ts';
import type { StartingNode } from './ordered-start.ts';
import type { NodeStanding, RecorderControl } from './recorder-control.ts';

/** `peers` and `client-peers` lead to a node's peer port. Only the second is subject to the clients' faults. */
export type LabAccess = AccessPath | 'peers' | 'client-peers';

/** What a `NodeHost` needs to know about its node. */
export interface HostedNode {
  readonly id: NodeId;
  /**
   * Returns the node's arguments and environment. Called at each start, because the membership may have
   * changed.
   */
  readonly launch: () => Required<Launch>;
  /** Returns what to put into the data directory if the node starts with an empty disk. */
  readonly initialData: () => Promise<readonly DataEntry[]>;
  /** The entries for the node's hosts file, if it finds its peers by host name. */
  readonly hosts: readonly (readonly [node: NodeId, host: string])[] | undefined;
  /** The disk of the node's directory, if power cuts are supported. */
  readonly disk: Disk | undefined;
  readonly stepper?: Stepper | undefined;
  readonly log: NodeLog;
}

export type AddressedEndpoint = Endpoint & { readonly origin: string };

export interface Member extends Pick<StartingNode, 'settings' | 'handle'>, Pick<HostedNode, 'initialData'> {
  readonly host: NodeHost;
  readonly supervisor: NodeSupervisor;
  readonly log: NodeLog;
  readonly endpoints: Readonly<Record<AccessPath, AddressedEndpoint>>;
}

/** What the kind of cluster provides for its nodes. */
export interface MemberParts {
  readonly options: ClusterOptions;
  readonly token: string;
  readonly disks: NodeDisks;
  readonly steppers?: Cluster['steppers'];
  readonly shortages: ShortageWatch;
  readonly links: Links & LinkGate;
  readonly peerBytesSent: Cluster['peerBytesSent'];
  readonly addressesOf: (node: NodeId) => NodeAddresses;
  /** The lab's environment variables that a node needs to run, such as `PATH`. */
  readonly inherited: NodeJS.ProcessEnv;
  readonly hostOf: (hosted: HostedNode) => NodeHost;
  /** Returns the URL at which the lab reaches a node, such as `http://127.0.0.1:8080`. */
  readonly originOf: (node: NodeId, via: LabAccess) => string;
  /** Returns a shorter route than that URL, if there is one. */
  readonly dialOf?: (node: NodeId, via: LabAccess) => Dial | undefined;
}

/** What the members of one cluster share. */
export interface SharedByMembers extends Pick<CoordinatedCluster, 'handleOf'> {
  readonly names: LaunchSettings['names'];
  readonly joins: MembershipCoordinator | undefined;
  readonly control: RecorderControl;
  readonly preparation: { isDone: boolean };
  readonly resources: AsyncDisposableStack;
  readonly guarantees: Guarantees;
  readonly printListeners: NonNullable<Cluster['printListeners']>;
  readonly installListeners: readonly ((node: NodeId) => void)[];
  readonly onExit: (exit: NodeExit, claimed: ExitExcuse | undefined) => void;
  readonly onFailure: (error: LabError) => void;
}

export function createMember(id: NodeId, parts: MemberParts, shared: SharedByMembers): Member {
  const { options, links, hostOf, originOf, token } = parts;
  const { adapter, voters } = options;
  const { joins, names, resources, printListeners, installListeners } = shared;
  const hasFakePeers = options.alone !== undefined;
  const stepper = parts.steppers?.get(id);
  const dialOf = (via: LabAccess): Dial | undefined =>
    stepper === undefined
      ? parts.dialOf?.(id, via)
      : () => stepper.dialAsClient(via === 'clients' || via === 'observer' ? 'listenClient' : 'listenPeer');
  const httpAt = (via: LabAccess, tls?: TlsOptions): HttpEndpoint =>
    resources.use(new HttpEndpoint(originOf(id, via), tls, dialOf(via)));
  const exec: Exec = (argv, timeoutMs) =>
    host.exec?.(argv, timeoutMs) ?? Promise.reject(new Error(`${id} cannot run commands`));
  const portsAt = (via: AccessPath) => ({
    id,
    token,
    exec,
    client: httpAt(via, adapter?.tls),
    peer: httpAt(via === 'clients' ? 'client-peers' : 'peers'),
  });
  const endpointAt = (via: AccessPath, hidesOutsiders = true): AddressedEndpoint =>
    adapter === undefined
      ? httpAt(via)
      : new AdapterEndpoint(adapter, {
          ...portsAt(via),
          joins: hidesOutsiders ? joins : undefined,
          handleOf: shared.handleOf,
          hasFakePeers,
          preparation: hasFakePeers ? undefined : shared.preparation,
        });
  const endpoints = { clients: endpointAt('clients'), observer: endpointAt('observer') };
  const log = resources.use(new NodeLog(options, id));
  const addresses = parts.addressesOf(id);
  const settings = (): LaunchSettings => {
    const membership = joins?.launchMembershipOf(id) ?? initialMembership(id, voters);
    const snapshotEntries = stepper?.snapshotEntries ?? options.snapshotEntries;
    return settingsOf(id, { ...options, snapshotEntries }, token, {
      ...addresses,
      names,
      isFirstStart: supervisor.isEmpty,
      ...membership,
    });
  };
  const launch = (): Required<Launch> => launchOf(options, settings(), parts.inherited);
  const initialData = (): Promise<readonly DataEntry[]> => initialDataOf(adapter, settings());
  // Only systems with an adapter need host names. Their nodes send each other addresses, so an address must
  // be valid on every node.
  const hosts = adapter && hostsOf(addresses.peers);
  const disk = parts.disks.disks.get(id);
  const host: NodeHost = hostOf({ id, launch, initialData, hosts, disk, stepper, log });
  const standing: NodeStanding = {
    isExcused({ exit }) {
      const excuse = joins?.excuseOf(id);
      return (exit === undefined ? excuse : validExcuse(exit, excuse)) !== undefined;
    },
    hasContactedPeers: async () => (await parts.peerBytesSent().catch(() => undefined))?.get(id) !== 0,
  };
  const supervisor: NodeSupervisor = new NodeSupervisor({
    id,
    host,
    disk,
    control:
      disk instanceof RecordedDisk
        ? (start) => shared.control.start(id, disk, { ...start, ...standing })
        : undefined,
    log,
    gate: links,
    shortages: parts.shortages,
    endpoint: joins === undefined ? endpoints.observer : endpointAt('observer', false),
    readyTimeoutMs: options.readyTimeoutMs,
    startMs: adapter?.startMs,
    // A store's longer limits are for finding its peers, which does not apply if they are fake.
    guarantees: hasFakePeers ? contractGuarantees : shared.guarantees,
    afterStart: adapter?.afterStart && ((ended) => beginAfterStart(adapter, settings(), handle, ended)),
    onExit: (exit, hasFailedDisk) => shared.onExit(exit, hasFailedDisk ? 'failed-disk' : joins?.onExit(id)),
    onFailure: shared.onFailure,
  });
  let ownPorts: ReturnType<typeof portsAt> | undefined;
  const handle: Member['handle'] = (timeoutMs) => createHandle((ownPorts ??= portsAt('observer')), timeoutMs);
  const readLines = lineReader(
    (line) => {
      for (const listener of printListeners) listener(id, line);
      if (adapter?.snapshotInstallLine === undefined || line.search(adapter.snapshotInstallLine) < 0) return;
      // Many stores print the same line when they load their own snapshot.
      const isRestarting = supervisor.starting !== undefined && !supervisor.isEmpty;
      if (!isRestarting) for (const listener of installListeners) listener(id);
    },
    () => printListeners.size + installListeners.length > 0,
  );
  log.onOutput = (chunk) => {
    parts.shortages.onOutput(chunk, disk?.injectsErrors === true ? 'disk' : undefined);
    readLines(chunk);
  };
  return { host, supervisor, log, endpoints, settings, handle, initialData };
}

/**
 * Returns a node's membership settings for its first start. A node outside the initial configuration waits to
 * be added.
 */
function initialMembership(id: NodeId, voters: readonly NodeId[]): Pick<LaunchSettings, 'members' | 'joins'> {
  return { members: voters.includes(id) ? voters : [], joins: false };
}
