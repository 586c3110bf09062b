/**
 * The container networks of a run. On assigned links, each node has one, shared only with Toxiproxy. One more,
 * the "front network", carries the lab's own requests to Toxiproxy.
 */
import { readFile } from 'node:fs/promises';
import type Docker from 'dockerode';
import type { NodeId } from '../../formats/history/history.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { labelsOf } from './engine.ts';
import { freeSubnets, parseCidr, parseRoutes, type AddressRange, type Subnet } from './subnets.ts';

/** How many subnets to try. A concurrent run may take a free subnet before this run creates its network. */
const attemptsMax = 100;

export interface LabNetwork {
  readonly name: string;
  readonly subnet: Subnet;
}

export interface LabNetworks {
  /** All nodes of the cluster, including fake peers. */
  readonly nodes: readonly NodeId[];
  readonly front: LabNetwork;
  /** Whether this machine has a route to the front network, as with a native container engine on Linux. */
  readonly isRouted: boolean;
  /** The network of each real node. Empty on transparent links. */
  readonly ofNode: ReadonlyMap<NodeId, LabNetwork>;
}

interface NetworkNeeds {
  /** Whether the container engine runs in a virtual machine. */
  readonly isVirtualMachine: boolean;
  /** The nodes that get a network. */
  readonly bridged?: readonly NodeId[];
  /** The addresses and subnets to avoid. */
  readonly reserved?: readonly string[];
}

/** Creates the networks of a run. Rejects with `LabError('engine')` when no subnet is free. */
export async function createNetworks(
  engine: Docker,
  options: ClusterOptions,
  { isVirtualMachine, bridged = [], reserved = [] }: NetworkNeeds,
): Promise<LabNetworks> {
  const labels = labelsOf(options.runId);
  const subnets = freeSubnets([...(await takenRanges(engine)), ...reserved.map(parseCidr)], Math.random);
  const create = (name: string, kind: Partial<Docker.NetworkCreateOptions>): Promise<LabNetwork> =>
    createNetwork(engine, { ...kind, Name: `raft-lab-${options.runId}-${name}`, Labels: labels }, subnets);
  const [front, ...ofNode] = await Promise.all([
    create('front', frontOptions(isVirtualMachine)),
    ...bridged.map(async (node) => [node, await create(`${node}-net`, nodeOptions)] as const),
  ]);
  // The subnet was free before, so a route to it can only come from the new network.
  const { first } = parseCidr(front.subnet.cidr);
  const isRouted = (await localRoutes()).some((route) => route.first === first);
  return { nodes: options.nodes, front, isRouted, ofNode: new Map(ofNode) };
}

/**
 * The options of the front network, over which the lab reaches Toxiproxy. It is not `Internal`, so that its
 * ports can be published. Masquerading is off, so that its traffic cannot leave the host, unless that host is a
 * virtual machine: the lab is then outside it, and has no route for its responses to the containers' addresses.
 */
function frontOptions(isVirtualMachine: boolean): Partial<Docker.NetworkCreateOptions> {
  return {
    Internal: false,
    Options: { 'com.docker.network.bridge.enable_ip_masquerade': `${isVirtualMachine}` },
  };
}

/**
 * The options that isolate a node's network. `Internal` removes the default route, and `inhibit_ipv4` removes
 * the host's address on the bridge.
 */
const nodeOptions = { Internal: true, Options: { 'com.docker.network.bridge.inhibit_ipv4': 'true' } };

async function createNetwork(
  engine: Docker,
  options: Docker.NetworkCreateOptions,
  subnets: Generator<Subnet>,
): Promise<LabNetwork> {
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const next = subnets.next();
    if (next.done === true) break;
    const subnet = next.value;
    const ipam = { Driver: 'default', Config: [{ Subnet: subnet.cidr, Gateway: subnet.gateway }] };
    try {
      await engine.createNetwork({ ...options, Driver: 'bridge', IPAM: ipam });
      return { name: options.Name, subnet };
    } catch (error) {
      if (!isSubnetConflict(error)) throw error;
    }
  }
  throw new LabError(
    'engine',
    `No free subnet was found for the network ${options.Name}. Remove networks that are no longer used (docker network prune) and try again.`,
  );
}

function isSubnetConflict(error: unknown): boolean {
  // The last phrase is Podman's.
  return /overlap|in use|already exists on|already used on/i.test(messageOf(error));
}

async function takenRanges(engine: Docker): Promise<AddressRange[]> {
  const networks = await engine.listNetworks();
  const ofEngine = networks
    .flatMap((network) => network.IPAM?.Config ?? [])
    .map((config) => config.Subnet ?? '')
    .filter((cidr) => cidr.includes('.'))
    .map(parseCidr);
  // Also avoid the subnets in this machine's routing table. If the container engine runs on another machine,
  // the lab cannot read that machine's routes.
  return [...ofEngine, ...(await localRoutes())];
}

async function localRoutes(): Promise<AddressRange[]> {
  if (!hasLinuxFacilities()) return [];
  return readFile('/proc/net/route', 'utf8').then(parseRoutes, () => []);
}
