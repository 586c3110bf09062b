/**
 * Links that carry every port between the nodes (`router.ts`). A proxy serves one port, so the lab watches for the
 * nodes' listeners, and opens a port's proxies once it has one. Until then connections are refused.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId } from '../../formats/history/history.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import type { Adapter } from '../../adapters/adapter.ts';
import type { LinkRule, Links, MessageListener } from '../links.ts';
import { isLoopback, type Listener } from '../socket-table.ts';
import type { DirectedProxy } from '../toxics-of.ts';
import { ToxiproxyLinks, type ProxyServer } from '../toxiproxy-links.ts';
import { portsOf, type NodeIps } from './addresses.ts';
import { cutRules, proxiesTo } from './router.ts';

/** The interval between looks at a node's listeners grows with the time since it last opened one. */
const pollMsMin = 20;
const pollMsMax = 500;
const pollGrowths = { starting: 1.1, listening: 1.4 };

/** The nodes' networks and their router, as namespaces or in containers. */
export interface RoutedNetwork {
  readonly ips: NodeIps;
  /** Distinguishes the clusters that share a router. */
  readonly subnet?: number;
  /** Runs `nft` commands in the router. */
  applyRules(commands: string): Promise<void>;
  listenersOf(node: NodeId): Promise<readonly Listener[]>;
  /** False while no node could receive a datagram. That saves a process for each partition. */
  needsDatagramCuts?(): boolean;
  /** Lets the other nodes reach these listeners as `localhost:PORT`. Defined if the adapter asks for that. */
  readonly shareLocalhost?: ((node: NodeId, listeners: readonly Listener[]) => Promise<void>) | undefined;
}

export interface TransparentLinkOptions {
  readonly network: RoutedNetwork;
  readonly adapter?: Adapter | undefined;
  /** The only real node, if the others are fake peers. */
  readonly alone?: NodeId | undefined;
  /**
   * The server in the router, and any others. Their proxies must include `proxiesTo` each node's peer port, and
   * those of the lab, whose upstream is a node's own address.
   */
  readonly servers: readonly [ProxyServer, ...ProxyServer[]];
}

export class TransparentLinks implements Links, AsyncDisposable {
  readonly #failure = Promise.withResolvers<LabError>();
  /** Resolves if the proxies for a new port cannot be opened. */
  readonly failure = this.#failure.promise;
  readonly holdsConnections: boolean;
  readonly nextTraffic: Links['nextTraffic'];
  readonly #options: TransparentLinkOptions;
  readonly #links: ToxiproxyLinks;
  readonly #active = new Map<string, readonly LinkRule[]>();
  readonly #watches = new Map<NodeId, AbortController>();
  readonly #listeners = new Map<NodeId, readonly Listener[]>();
  /** The further ports that have proxies, as `node:port`. */
  readonly #proxied = new Set<string>();
  readonly #openToObserver = new Set<NodeId>();
  #cutRules: string;
  #hasSkippedCut = false;
  /** Changes of faults and nodes run concurrently, but never while proxies are being added. */
  #changes: Promise<unknown> = Promise.resolve();
  #additions: Promise<unknown> = Promise.resolve();
  #datagrams: Promise<unknown> = Promise.resolve();

  private constructor(options: TransparentLinkOptions, links: ToxiproxyLinks) {
    this.#options = options;
    this.#links = links;
    this.#cutRules = cutRules(options.network.ips, [], options.network.subnet);
    this.holdsConnections = links.holdsConnections;
    this.nextTraffic = links.nextTraffic;
  }

  static async create(options: TransparentLinkOptions): Promise<TransparentLinks> {
    return new TransparentLinks(options, await ToxiproxyLinks.create(...options.servers));
  }

  impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    if (!this.#active.has(name)) this.#active.set(name, rules);
    return this.#changeFaults(() => this.#links.impose(name, rules));
  }

  move(name: string, rules: readonly LinkRule[]): Promise<void> {
    if (this.#active.has(name)) this.#active.set(name, rules);
    return this.#changeFaults(() => this.#links.move(name, rules));
  }

  lift(name: string): Promise<void> {
    this.#active.delete(name);
    return this.#changeFaults(() => this.#links.lift(name));
  }

  reset(): Promise<void> {
    this.#active.clear();
    return this.#changeFaults(() => this.#links.reset());
  }

  hasMet(name: string): Promise<boolean> {
    return this.#links.hasMet(name);
  }

  onMessage(listener: MessageListener): Promise<void> {
    return this.#links.onMessage(listener);
  }

  suspend(node: NodeId): Promise<void> {
    this.#watches.get(node)?.abort();
    this.#watches.delete(node);
    this.#openToObserver.delete(node);
    return this.#change(() => this.#links.suspend(node));
  }

  async resume(node: NodeId): Promise<void> {
    const { alone, adapter, network } = this.#options;
    // The links of a node that exited by itself are still open.
    if (this.#watches.has(node)) await this.suspend(node);
    // Fake peers do not retry, so their links must be open before the node is ready.
    if (alone !== undefined) await this.#change(() => this.#links.resume(node));
    if (alone !== undefined && node !== alone) {
      const port = portsOf(adapter, node).peer;
      return network.shareLocalhost?.(node, [{ protocol: 'tcp', host: '0.0.0.0', port, inode: '' }]);
    }
    const watch = new AbortController();
    this.#watches.set(node, watch);
    this.#watch(node, watch.signal).catch((cause: unknown) => {
      if (watch.signal.aborted) return;
      const message = `The lab could not open the links to ${node}: ${messageOf(cause)}`;
      this.#failure.resolve(new LabError('links', message, { cause }));
    });
  }

  /** A request that bypasses the proxy must wait for this, like one on the observer's link. */
  isOpenToObserver(node: NodeId): boolean {
    return this.#openToObserver.has(node);
  }

  /** Explains why the lab's requests do not reach a node, if its listeners show it. */
  whyUnreachable(node: NodeId): string | undefined {
    const { client } = portsOf(this.#options.adapter, node);
    const listeners = this.#listeners.get(node)?.filter(({ protocol }) => protocol === 'tcp') ?? [];
    const onPort = listeners.filter(({ port }) => port === client);
    if (onPort.some((listener) => this.#isReachable(listener))) return undefined;
    if (onPort.some(({ host }) => isLoopback(host)))
      return `${node} listens on port ${client} only at localhost. Make it bind its own address, or set "localhost: true" in the adapter.`;
    if (onPort.length > 0)
      return `${node} listens on port ${client} only over IPv6. Make it bind its IPv4 address.`;
    const ports = [...new Set(listeners.map(({ port }) => port))].join(', ') || 'no port';
    return `The adapter expects ${node} to serve clients on port ${client}, but it listens on ${ports}.`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const watch of this.#watches.values()) watch.abort();
    await Promise.all([this.#changes, this.#additions, this.#datagrams]);
  }

  async #watch(node: NodeId, signal: AbortSignal): Promise<never> {
    const { network } = this.#options;
    const seen = new Set<string>();
    const keyOf = ({ protocol, port }: Listener): string => `${protocol}:${port}`;
    const growth = (): number => pollGrowths[seen.size === 0 ? 'starting' : 'listening'];
    for (let pollMs = pollMsMin; ; pollMs = Math.min(pollMs * growth(), pollMsMax)) {
      await sleep(pollMs, undefined, { signal });
      const listeners = await network.listenersOf(node);
      this.#listeners.set(node, listeners);
      if (this.#hasSkippedCut && network.needsDatagramCuts?.() === true) await this.#changeDatagrams();
      const fresh = listeners.filter((listener) => this.#isReachable(listener) && !seen.has(keyOf(listener)));
      if (fresh.length === 0) continue;
      for (const listener of fresh) seen.add(keyOf(listener));
      await network.shareLocalhost?.(node, fresh);
      const ports = new Set(fresh.flatMap(({ protocol, port }) => (protocol === 'tcp' ? [port] : [])));
      await this.#addProxies(node, ports, signal);
      await this.#open(node, ports, signal);
      pollMs = pollMsMin;
    }
  }

  #isReachable({ host }: Listener): boolean {
    return host !== 'ipv6' && (!isLoopback(host) || this.#options.network.shareLocalhost !== undefined);
  }

  async #addProxies(node: NodeId, ports: ReadonlySet<number>, signal: AbortSignal): Promise<void> {
    const { adapter, network, servers, alone } = this.#options;
    signal.throwIfAborted();
    const further = [...ports].filter(
      (port) => port !== portsOf(adapter, node).peer && !this.#proxied.has(`${node}:${port}`),
    );
    if (alone !== undefined || further.length === 0) return;
    for (const port of further) this.#proxied.add(`${node}:${port}`);
    const proxies = further.flatMap((port) =>
      proxiesTo(network.ips, node, port, network.subnet).map((proxy) => ({ ...proxy, extraPort: `${port}` })),
    );
    const added = Promise.all([this.#changes, this.#additions]).then(() =>
      this.#links.addProxies(servers[0], proxies),
    );
    this.#additions = Promise.allSettled([added]);
    await added;
  }

  /** The observer's link opens last, so that peers and clients reach a node by the time that it counts as ready. */
  async #open(node: NodeId, ports: ReadonlySet<number>, signal: AbortSignal): Promise<void> {
    const { adapter, network } = this.#options;
    const isOfLab = ({ from }: DirectedProxy): boolean => !network.ips.has(from);
    const portOf = (ends: DirectedProxy): number =>
      Number(isOfLab(ends) ? ends.upstream.split(':')[1] : (ends.extraPort ?? portsOf(adapter, node).peer));
    const opensLast = (ends: DirectedProxy): boolean =>
      ends.from === 'observer' && ends.extraPort === undefined;
    for (const isLast of [false, true]) {
      signal.throwIfAborted();
      const isDue = (ends: DirectedProxy): boolean =>
        ends.to === node && ports.has(portOf(ends)) && opensLast(ends) === isLast;
      await this.#change(() => this.#links.enable(isDue, true));
    }
    if (ports.has(portsOf(adapter, node).client) && !signal.aborted) this.#openToObserver.add(node);
  }

  #change(change: () => Promise<void>): Promise<void> {
    const changed = this.#additions.then(change);
    this.#changes = Promise.allSettled([this.#changes, changed]).then(() => undefined);
    return changed;
  }

  async #changeFaults(change: () => Promise<void>): Promise<void> {
    await Promise.all([this.#changeDatagrams(), this.#change(change)]);
  }

  #changeDatagrams(): Promise<void> {
    const cut = this.#datagrams.then(() => this.#cutDatagrams());
    this.#datagrams = Promise.allSettled([cut]);
    return cut;
  }

  async #cutDatagrams(): Promise<void> {
    const { network } = this.#options;
    this.#hasSkippedCut = network.needsDatagramCuts?.() === false;
    if (this.#hasSkippedCut) return;
    const flows = [...this.#active.values()]
      .flat()
      .flatMap(({ flow, effect }) => (['close', 'black-hole', 'hold'].includes(effect.kind) ? [flow] : []))
      .filter(({ from, to }) => network.ips.has(from) && network.ips.has(to));
    const rules = cutRules(network.ips, flows, network.subnet);
    if (rules !== this.#cutRules) await network.applyRules(rules);
    this.#cutRules = rules;
  }
}
