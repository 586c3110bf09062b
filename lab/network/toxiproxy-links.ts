import { Proxy, type ICreateProxyBody, type Toxiproxy } from 'toxiproxy-node-client';
import { LabError } from '../support/lab-error.ts';
import { inParallel } from '../support/in-parallel.ts';
import type { Flow, LinkRule, Links, MessageListener, TrafficGoal } from './links.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { MessageLine } from '../formats/history/messages.ts';
import { SelectiveFaults } from './selective-faults.ts';
import { ProxiedLink, type DropListener, type NamedToxic } from './proxied-link.ts';
import type { ProxyStream } from './proxy/toxic.ts';
import { ServerRecovery } from './server-recovery.ts';
import { takesToxics, toxicsOf, type DirectedProxy, type ToxicPlacement } from './toxics-of.ts';
import { longPoll, streamJson, type ToxiproxyClient } from './toxiproxy-client.ts';

/** The maximum number of links that are updated concurrently through the proxy's API. */
const linksMax = { separately: 16, inBatches: 256 };

/** The toxics of one fault, for one stream of all proxies between two ends. */
interface Placement extends ToxicPlacement {
  readonly toxics: readonly NamedToxic[];
}

interface Link {
  readonly ends: DirectedProxy;
  readonly link: ProxiedLink;
  readonly server: ProxyServer;
}

/** A server and the proxies to create on it. */
export interface ProxyServer {
  readonly toxiproxy: ToxiproxyClient;
  readonly proxies: readonly DirectedProxy[];
  /** Whether this server is the capture proxy, which parses the messages between nodes. */
  readonly isCapturing?: boolean;
  /** Whether concurrent calls travel in one request. */
  readonly hasBatches?: boolean;
  /** Replaces the server with a new one at the same addresses. */
  readonly restart?: () => Promise<void>;
}

/**
 * Implements `Links` on servers with Toxiproxy's API. Each injected fault gets its own toxics, whose names
 * contain the fault's sequence number. So several faults can affect one link, and lifting one fault leaves
 * the others active.
 */
export class ToxiproxyLinks implements Links {
  readonly holdsConnections: boolean;
  readonly nextTraffic: Links['nextTraffic'];
  readonly #links: Link[] = [];
  readonly #recoveries = new Map<ProxyServer, ServerRecovery>();
  readonly #capture: ToxiproxyClient | undefined;
  readonly #selectiveFaults: SelectiveFaults;
  readonly #imposed = new Map<string, readonly Placement[]>();
  readonly #messageListeners: MessageListener[] = [];
  readonly #linksMax: number;
  #impositions = 0;

  private constructor(servers: readonly ProxyServer[]) {
    const capture = servers.find(({ isCapturing }) => isCapturing)?.toxiproxy;
    this.#linksMax = linksMax[servers.every(({ hasBatches }) => hasBatches) ? 'inBatches' : 'separately'];
    this.#capture = capture;
    this.#selectiveFaults = new SelectiveFaults(capture, (flow) => this.#streamsOf(flow));
    // Between two hops of Toxiproxy, a held message could be recorded as lost, and then arrive after all.
    this.holdsConnections = servers.every(({ isCapturing }) => isCapturing === true);
    this.nextTraffic = capture && ((goal, signal) => this.#nextTraffic(capture, goal, signal));
  }

  /**
   * Creates the proxies on their servers. The proxies start disabled, because the nodes are not up yet.
   * `resume` later enables the proxies that lead to a node. Rejects with `LabError('links')` if a server does
   * not respond or cannot listen.
   */
  static async create(...servers: readonly ProxyServer[]): Promise<ToxiproxyLinks> {
    const links = new ToxiproxyLinks(servers);
    await Promise.all(
      servers.map(async (server) => {
        const { toxiproxy, proxies } = server;
        await toxiproxy.populate(proxies.map(settingsOf));
        for (const ends of proxies) links.#register(server, ends);
      }),
    );
    return links;
  }

  /** Creates further proxies, disabled and with the active faults. No fault may change meanwhile. */
  async addProxies(server: ProxyServer, proxies: readonly DirectedProxy[]): Promise<void> {
    const active = [...this.#imposed.values()].flat();
    await inParallel(proxies, this.#linksMax, (ends) => {
      const toxics = active.filter((placement) => isFor(ends, placement)).flatMap(({ toxics }) => toxics);
      return this.#register(server, ends).create(toxics);
    });
  }

  async impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    if (this.#imposed.has(name)) throw new LabError('links', `a fault named ${name} is already active`);
    const placements = this.#placementsOf(rules);
    // Record the fault before the calls, so that it can still be lifted if a call fails.
    this.#imposed.set(name, placements);
    await this.#selectiveFaults.impose(name, rules);
    await this.#add(placements);
  }

  hasMet(name: string): Promise<boolean> {
    return this.#selectiveFaults.hasMet(name);
  }

  async onMessage(listener: MessageListener): Promise<void> {
    if (this.#capture === undefined || this.#messageListeners.push(listener) > 1) return;
    await streamJson(this.#capture, '/messages', (line) => {
      for (const each of this.#messageListeners) each(line as MessageLine);
    });
  }

  async move(name: string, rules: readonly LinkRule[]): Promise<void> {
    const before = this.#activePlacements(name);
    const wanted = this.#placementsOf(rules);
    const isIn = (all: readonly Placement[], placement: Placement): boolean =>
      all.some((other) => isSameStream(placement, other));
    const added = wanted.filter((placement) => !isIn(before, placement));
    const kept = before.filter((placement) => isIn(wanted, placement));
    const gone = before.filter((placement) => !isIn(wanted, placement));
    this.#imposed.set(name, [...before, ...added]);
    await this.#add(added);
    await this.#remove(gone);
    this.#imposed.set(name, [...kept, ...added]);
  }

  async lift(name: string): Promise<void> {
    const placements = this.#activePlacements(name);
    await this.#selectiveFaults.lift(name);
    await this.#remove(placements);
    this.#imposed.delete(name);
  }

  /**
   * Lifts all faults. This avoids Toxiproxy's `/reset`, which would also enable the links to nodes that are
   * down.
   */
  async reset(): Promise<void> {
    for (const name of this.#imposed.keys()) await this.#selectiveFaults.lift(name);
    await this.#remove([...this.#imposed.values()].flat());
    this.#imposed.clear();
  }

  /**
   * Closes all links to a node that is about to be killed, and refuses new connections until `resume`. Faults
   * stay active.
   *
   * If the node's container exits with it, Toxiproxy would otherwise keep dialling the dead address. It dials
   * one connection at a time, which would block the links for seconds after the node has restarted.
   */
  async suspend(node: NodeId): Promise<void> {
    await this.enable(({ to }) => to === node, false);
  }

  /** Opens all links to a node, with the faults that are currently active. */
  async resume(node: NodeId): Promise<void> {
    await this.enable(({ to }) => to === node, true);
  }

  /** Opens or closes the selected proxies. */
  async enable(isSelected: (ends: DirectedProxy) => boolean, enabled: boolean): Promise<void> {
    const selected = this.#links.filter(({ ends }) => isSelected(ends));
    await inParallel(selected, this.#linksMax, ({ link }) => link.enable(enabled));
  }

  async #nextTraffic(
    capture: ToxiproxyClient,
    { flows, ...amounts }: TrafficGoal,
    signal: AbortSignal,
  ): Promise<Flow | undefined> {
    const streams = flows.flatMap((flow) => this.#streamsOf(flow).map((stream) => ({ ...stream, flow })));
    const reached = await longPoll<{ position: number }>(
      capture,
      '/next-traffic',
      { streams, ...amounts },
      signal,
    );
    return reached && streams[reached.position]?.flow;
  }

  /** Returns where a flow passes the built-in proxy, whichever side has dialled. */
  #streamsOf({ from, to }: Flow): ProxyStream[] {
    return this.#links.flatMap(({ ends, server }): ProxyStream | [] => {
      if (server.isCapturing !== true) return [];
      if (ends.from === from && ends.to === to) return { proxy: proxyNameOf(ends), stream: 'upstream' };
      return ends.from === to && ends.to === from ? { proxy: proxyNameOf(ends), stream: 'downstream' } : [];
    });
  }

  #register(server: ProxyServer, ends: DirectedProxy): ProxiedLink {
    const recovery =
      this.#recoveries.get(server) ?? new ServerRecovery(server.restart, () => this.#recreate(server));
    this.#recoveries.set(server, recovery);
    const proxy = new Proxy(server.toxiproxy, { ...settingsOf(ends), toxics: [] });
    const link = new ProxiedLink(proxy, recovery, this.#capture && dropListenerOf(this.#capture, ends));
    this.#links.push({ ends, link, server });
    return link;
  }

  async #recreate(restarted: ProxyServer): Promise<void> {
    const lost = this.#links.filter(({ server }) => server === restarted);
    await inParallel(lost, this.#linksMax, ({ link }) => link.recreate());
  }

  #activePlacements(name: string): readonly Placement[] {
    const placements = this.#imposed.get(name);
    if (placements === undefined) throw new LabError('links', `no fault named ${name} is active`);
    return placements;
  }

  #placementsOf(rules: readonly LinkRule[]): Placement[] {
    const imposition = ++this.#impositions;
    return rules.flatMap(toxicsOf).map((placement, index) => {
      const { from, to, stream } = placement;
      if (!this.#links.some(({ ends }) => isFor(ends, placement)))
        throw new LabError('links', `there is no link from ${from} to ${to}`);
      const toxics = placement.toxics.map((body, position) => ({
        ...body,
        stream,
        name: `fault-${imposition}-${index}-${position}`,
      }));
      return { ...placement, toxics };
    });
  }

  async #add(placements: readonly Placement[]): Promise<void> {
    await inParallel(this.#onLinks(placements), this.#linksMax, ({ link, toxics }) => link.add(toxics));
  }

  /**
   * Removes the toxics with one `remove` call per link. Each call waits for buffered bytes to drain, so one
   * call per toxic would be slower.
   */
  async #remove(placements: readonly Placement[]): Promise<void> {
    const byLink = Map.groupBy(this.#onLinks(placements), ({ link }) => link);
    await inParallel(byLink, this.#linksMax, ([link, parts]) =>
      link.remove(parts.flatMap(({ toxics }) => toxics.map(({ name }) => name))),
    );
  }

  /** Two ends have one link for each port. */
  #onLinks(placements: readonly Placement[]): (Placement & Pick<Link, 'link'>)[] {
    return placements.flatMap((placement) =>
      this.#links.flatMap(({ ends, link }) => (isFor(ends, placement) ? [{ ...placement, link }] : [])),
    );
  }
}

function settingsOf({ listen, upstream, ...ends }: DirectedProxy): Required<ICreateProxyBody> {
  return { name: proxyNameOf(ends), listen, upstream, enabled: false };
}

function isFor(ends: DirectedProxy, { from, to, stream }: ToxicPlacement): boolean {
  return ends.from === from && ends.to === to && takesToxics(ends, stream);
}

/**
 * Returns a listener that notifies the capture proxy when Toxiproxy starts or stops dropping one direction of
 * a link. The capture proxy then records the affected messages as lost.
 */
function dropListenerOf({ host, api }: Toxiproxy, ends: DirectedProxy): DropListener | undefined {
  if (ends.hop === undefined) return undefined;
  const link = proxyNameOf({ from: ends.from, to: ends.to });
  const side = ends.hop === 'after-capture' ? 'request' : 'answer';
  return (isDropped) => api.post(`${host}/dropped`, { link, side, isDropped });
}

/** Whether both sets of toxics act on the same link and in the same direction. */
function isSameStream({ from, to, stream }: Placement, other: Placement): boolean {
  return from === other.from && to === other.to && stream === other.stream;
}

/**
 * Returns the name of a link's proxy, such as `n1~n2`. The separator `~` cannot occur in node names, and
 * needs no escaping in the URLs that toxiproxy-node-client builds.
 */
export function proxyNameOf({
  from,
  to,
  hop,
  extraPort,
}: Flow & Pick<DirectedProxy, 'hop' | 'extraPort'>): string {
  if (extraPort !== undefined) return `${from}~${to}~port-${extraPort}`;
  return hop === 'after-capture' ? `${from}~${to}~return` : `${from}~${to}`;
}

/** The inverse of `proxyNameOf`. */
export function flowOfProxy(name: string): Flow {
  const [from = '', to = ''] = name.split('~');
  return { from, to };
}
