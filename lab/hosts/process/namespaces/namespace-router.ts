/**
 * The network namespace of a router, and those of its nodes. None of them has a route to this machine. Each cluster
 * gets a subnet of its own, and leaves it to the next, because namespaces are expensive to create and to destroy.
 */
import { readListeners } from '../../../network/socket-table.ts';
import { routerRoutes, routerRules, subnetRules } from '../../../network/transparent/router.ts';
import { localhostRules } from './localhost-rules.ts';
import { Namespace, type NamespaceOwner } from './namespace.ts';
import { namespaceRefused, requireNetworkTools, setupRefused } from './prerequisites.ts';

/** Every router can use the same addresses. They are private, because Consul advertises no others. */
export const ipOf = (subnet: number, position: number): string => `10.77.${subnet}.${position + 1}`;
const routerIp = '10.77.0.254';
/** Neighbours are static, because all namespaces of a machine share a limit of 1,024 learned ones. */
const macs = { router: '02:00:00:00:00:01', node: '02:00:00:00:00:02' };
const settings = '/proc/sys/net/ipv4';

export interface NamespaceSubnet {
  readonly index: number;
  /** By the position of the node in its cluster. */
  readonly namespaces: Map<number, Namespace>;
  /** For how many addresses the router has rules. It is 0 once a cluster has changed them. */
  readonly rules: { size: number };
}

export class NamespaceRouter implements AsyncDisposable {
  readonly namespace: Namespace;
  /** Whether the nodes' namespaces have the rules of `localhost-rules.ts`. */
  readonly usesLocalhost: boolean;
  /** Whether a node of any cluster has had a UDP socket. */
  hasSeenUdp = false;
  readonly #owner: NamespaceOwner;
  readonly #subnets: NamespaceSubnet[] = [];
  readonly #free: NamespaceSubnet[] = [];

  private constructor(namespace: Namespace, owner: NamespaceOwner, usesLocalhost: boolean) {
    this.namespace = namespace;
    this.#owner = owner;
    this.usesLocalhost = usesLocalhost;
  }

  /** @throws LabError `environment` if the machine lacks a prerequisite */
  static async create(owner: NamespaceOwner, usesLocalhost: boolean): Promise<NamespaceRouter> {
    requireNetworkTools();
    await using building = new AsyncDisposableStack();
    const namespace = building.use(await Namespace.create(owner).catch(namespaceRefused));
    // Since Linux 6.1, the nodes can have small socket tables of their own, which are much cheaper to read.
    const script = `
      echo 1 > ${settings}/ip_forward
      [ ! -e ${settings}/tcp_child_ehash_entries ] || echo 2048 > ${settings}/tcp_child_ehash_entries
      echo "$1" | ip -batch -
      nft "$2"`;
    await namespace
      .runScript(script, `${routerRoutes}\naddress add ${routerIp} dev lo`, routerRules)
      .catch(setupRefused);
    building.move();
    return new NamespaceRouter(namespace, owner, usesLocalhost);
  }

  /**
   * Returns a subnet of `size` addresses without faults. Disposing of it frees it for the next cluster.
   * @param positions those that need a namespace
   */
  async lease(size: number, positions: readonly number[]): Promise<NamespaceSubnet & Disposable> {
    const fitting = this.#free.findIndex(({ rules }) => rules.size === size);
    const subnet = this.#free.splice(Math.max(0, fitting), 1)[0] ?? {
      index: this.#subnets.length,
      namespaces: new Map<number, Namespace>(),
      rules: { size: 0 },
    };
    this.#subnets[subnet.index] = subnet;
    const release = (): void => void this.#free.push(subnet);
    const steps = [
      this.#route(subnet, size),
      ...positions.map((position) => this.#provide(subnet, position)),
    ];
    if ((await Promise.allSettled(steps)).some(({ status }) => status === 'rejected')) release();
    await Promise.all(steps);
    return { ...subnet, [Symbol.dispose]: release };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const all = [...this.#subnets.flatMap(({ namespaces }) => [...namespaces.values()]), this.namespace];
    await Promise.all(all.map((namespace) => namespace[Symbol.asyncDispose]()));
  }

  async #route({ index, rules }: NamespaceSubnet, size: number): Promise<void> {
    if (rules.size === size) return;
    const ips = Array.from({ length: size }, (_, position) => ipOf(index, position));
    await this.namespace.run('nft', subnetRules(ips, index)).catch(setupRefused);
    rules.size = size;
  }

  async #provide({ index, namespaces }: NamespaceSubnet, position: number): Promise<void> {
    const used = namespaces.get(position);
    // A process that has outlived its cluster would take the next node's port.
    if (used !== undefined && readListeners(used.pid).length === 0) return;
    namespaces.delete(position);
    await used?.[Symbol.asyncDispose]();
    await using building = new AsyncDisposableStack();
    const node = building.use(await Namespace.create(this.#owner, this.namespace).catch(namespaceRefused));
    await this.#connect(node, ipOf(index, position)).catch(setupRefused);
    building.move();
    namespaces.set(position, node);
  }

  async #connect(node: Namespace, ip: string): Promise<void> {
    const device = `to${node.pid}`;
    await this.namespace.runScript(`
      echo 'link add ${device} address ${macs.router} up type veth peer name eth0 address ${macs.node} netns ${node.pid}
        neighbour add ${ip} lladdr ${macs.node} dev ${device}
        route replace ${ip} dev ${device} src ${routerIp}' | ip -batch -`);
    // Without TIME_WAIT, a restarted node can listen at once, even if it does not set SO_REUSEADDR.
    await node.runScript(`
      echo 0 > ${settings}/ip_unprivileged_port_start
      echo 0 > ${settings}/tcp_max_tw_buckets
      echo 'link set lo up
        link set eth0 up
        address add ${ip} dev eth0
        neighbour add ${routerIp} lladdr ${macs.router} dev eth0
        route add default via ${routerIp} dev eth0 onlink' | ip -batch -`);
    if (this.usesLocalhost)
      await node.runScript(`echo 1 > ${settings}/conf/all/route_localnet; nft "$1"`, localhostRules);
  }
}
