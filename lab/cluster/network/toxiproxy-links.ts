import type { Toxiproxy } from 'toxiproxy-node-client';
import { LabError } from '../../support/lab-error.ts';
import { inParallel } from './in-parallel.ts';
import type { Flow, LinkRule, Links } from './links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { MessageFaults } from './message-faults.ts';
import { ProxiedLink, type DropListener, type NamedToxic } from './proxied-link.ts';
import { ServerRecovery } from './server-recovery.ts';
import { takesToxics, toxicsOf, type DirectedProxy, type ToxicPlacement } from './toxics-of.ts';

/** The maximum number of links that are updated concurrently through the proxy's API. */
const linksMax = 16;

interface LinkToxics {
  readonly link: ProxiedLink;
  readonly toxics: readonly NamedToxic[];
}

/** A server and the proxies to create on it. */
export interface ProxyServer {
  readonly toxiproxy: Toxiproxy;
  readonly proxies: readonly DirectedProxy[];
  /** Whether this server is the capture proxy, which parses the messages between nodes. */
  readonly isCapturing?: boolean;
  /** Replaces the server with a new one at the same addresses. */
  readonly restart?: () => Promise<void>;
}

/**
 * Implements `Links` on servers with Toxiproxy's API. Each injected fault gets its own toxics, whose names
 * contain the fault's sequence number. So several faults can affect one link, and lifting one fault leaves
 * the others active.
 */
export class ToxiproxyLinks implements Links {
  /** Each link with the description of its proxy. */
  readonly #links: readonly (readonly [DirectedProxy, ProxiedLink])[];
  readonly #messageFaults: MessageFaults;
  readonly #imposed = new Map<string, readonly LinkToxics[]>();
  #impositions = 0;

  private constructor(
    servers: readonly ProxyServer[],
    links: readonly (readonly [DirectedProxy, ProxiedLink])[],
  ) {
    this.#links = links;
    this.#messageFaults = new MessageFaults(servers.find(({ isCapturing }) => isCapturing)?.toxiproxy);
  }

  /**
   * Creates the proxies on their servers. The proxies start disabled, because the nodes are not up yet.
   * `resume` later enables the proxies that lead to a node. Rejects with `LabError('links')` if a server does
   * not respond or cannot listen.
   */
  static async create(...servers: readonly ProxyServer[]): Promise<ToxiproxyLinks> {
    const capture = servers.find(({ isCapturing }) => isCapturing)?.toxiproxy;
    const links = await Promise.all(
      servers.map(async ({ toxiproxy, proxies, restart }) => {
        const byName = await toxiproxy.populate(
          proxies.map(({ listen, upstream, ...ends }) => ({
            name: proxyNameOf(ends),
            listen,
            upstream,
            enabled: false,
          })),
        );
        const recovery: ServerRecovery = new ServerRecovery(restart, async () => {
          await inParallel(
            linksMax,
            created.map(
              ([, link]) =>
                () =>
                  link.recreate(),
            ),
          );
        });
        const created = proxies.map((ends) => {
          const proxy = byName[proxyNameOf(ends)];
          if (proxy === undefined)
            throw new LabError('links', `the network proxy did not create ${proxyNameOf(ends)}`);
          return [ends, new ProxiedLink(proxy, recovery, capture && dropListenerOf(capture, ends))] as const;
        });
        return created;
      }),
    );
    return new ToxiproxyLinks(servers, links.flat());
  }

  async impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    if (this.#imposed.has(name)) throw new LabError('links', `a fault named ${name} is already active`);
    const placements = this.#placementsOf(rules);
    // Record the fault before the calls, so that it can still be lifted if a call fails.
    this.#imposed.set(name, placements);
    await this.#messageFaults.impose(name, rules);
    await this.#add(placements);
  }

  hasMet(name: string): Promise<boolean> {
    return this.#messageFaults.hasMet(name);
  }

  async move(name: string, rules: readonly LinkRule[]): Promise<void> {
    const before = this.#activePlacements(name);
    const wanted = this.#placementsOf(rules);
    const isIn = (all: readonly LinkToxics[], placement: LinkToxics): boolean =>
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
    await this.#messageFaults.lift(name);
    await this.#remove(placements);
    this.#imposed.delete(name);
  }

  /**
   * Lifts all faults. This avoids Toxiproxy's `/reset`, which would also enable the links to nodes that are
   * down.
   */
  async reset(): Promise<void> {
    for (const name of this.#imposed.keys()) await this.#messageFaults.lift(name);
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
    await this.#enable(node, false);
  }

  /** Opens all links to a node, with the faults that are currently active. */
  async resume(node: NodeId): Promise<void> {
    await this.#enable(node, true);
  }

  async #enable(node: NodeId, enabled: boolean): Promise<void> {
    const calls = this.#links.flatMap(([{ to }, link]) => (to === node ? [() => link.enable(enabled)] : []));
    await inParallel(linksMax, calls);
  }

  #activePlacements(name: string): readonly LinkToxics[] {
    const placements = this.#imposed.get(name);
    if (placements === undefined) throw new LabError('links', `no fault named ${name} is active`);
    return placements;
  }

  #placementsOf(rules: readonly LinkRule[]): LinkToxics[] {
    const imposition = ++this.#impositions;
    return rules.flatMap(toxicsOf).flatMap(({ toxics, stream, ...pair }, index) => {
      const named = toxics.map((body, position) => ({
        ...body,
        stream,
        name: `fault-${imposition}-${index}-${position}`,
      }));
      return this.#linksOf(pair, stream).map((link) => ({ link, toxics: named }));
    });
  }

  async #add(placements: readonly LinkToxics[]): Promise<void> {
    const calls = placements.map((placement) => () => placement.link.add(placement.toxics));
    await inParallel(linksMax, calls);
  }

  /**
   * Removes the toxics with one `remove` call per link. Each call waits for buffered bytes to drain, so one
   * call per toxic would be slower.
   */
  async #remove(placements: readonly LinkToxics[]): Promise<void> {
    const byLink = Map.groupBy(placements, ({ link }) => link);
    const calls = [...byLink].map(([link, parts]) => {
      const names = parts.flatMap(({ toxics }) => toxics.map(({ name }) => name));
      return () => link.remove(names);
    });
    await inParallel(linksMax, calls);
  }

  /** Returns one link for each port of `to`. */
  #linksOf({ from, to }: Flow, stream: ToxicPlacement['stream']): ProxiedLink[] {
    const links = this.#links.flatMap(([ends, link]) =>
      ends.from === from && ends.to === to && takesToxics(ends, stream) ? [link] : [],
    );
    if (links.length === 0) throw new LabError('links', `there is no link from ${from} to ${to}`);
    return links;
  }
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
function isSameStream(placement: LinkToxics, other: LinkToxics): boolean {
  return placement.link === other.link && placement.toxics[0]?.stream === other.toxics[0]?.stream;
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
