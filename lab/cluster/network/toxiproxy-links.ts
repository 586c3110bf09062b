import type { Toxiproxy } from 'toxiproxy-node-client';
import { LabError } from '../../support/lab-error.ts';
import { inParallel } from './in-parallel.ts';
import type { Flow, LinkRule, Links } from './links.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { MessageFaults } from './message-faults.ts';
import { ProxiedLink, type DropListener, type NamedToxic } from './proxied-link.ts';
import { takesToxics, toxicsOf, type DirectedProxy, type ToxicPlacement } from './toxics-of.ts';

/** Links on which calls are under way at the same time. */
const linksMax = 16;

interface LinkToxics {
  readonly link: ProxiedLink;
  readonly toxics: readonly NamedToxic[];
}

/** A server and the proxies that it is to have. */
export interface ProxyServer {
  readonly toxiproxy: Toxiproxy;
  readonly proxies: readonly DirectedProxy[];
  /** Whether it reads the messages between nodes. */
  readonly listens?: boolean;
}

/**
 * `Links` over any servers with Toxiproxy's API. Toxics carry the number of their imposition, so that
 * overlapping faults add up and lifting one leaves the others.
 */
export class ToxiproxyLinks implements Links {
  /** By the ends of each. */
  readonly #links: readonly (readonly [DirectedProxy, ProxiedLink])[];
  readonly #messageFaults: MessageFaults;
  readonly #imposed = new Map<string, readonly LinkToxics[]>();
  #impositions = 0;

  private constructor(
    servers: readonly ProxyServer[],
    links: readonly (readonly [DirectedProxy, ProxiedLink])[],
  ) {
    this.#links = links;
    this.#messageFaults = new MessageFaults(servers.find(({ listens }) => listens)?.toxiproxy);
  }

  /**
   * Makes the proxies on their servers. They are disabled, as their nodes are not up yet: `resume` enables those
   * that lead to a node. Rejects with a `LabError('links')` when a server does not answer or cannot listen.
   */
  static async create(...servers: readonly ProxyServer[]): Promise<ToxiproxyLinks> {
    const capture = servers.find(({ listens }) => listens)?.toxiproxy;
    const links = await Promise.all(
      servers.map(async ({ toxiproxy, proxies }) => {
        const byName = await toxiproxy.populate(
          proxies.map(({ listen, upstream, ...ends }) => ({
            name: proxyNameOf(ends),
            listen,
            upstream,
            enabled: false,
          })),
        );
        return proxies.map((ends) => {
          const proxy = byName[proxyNameOf(ends)];
          if (proxy === undefined)
            throw new LabError('links', `the links' proxy did not make ${proxyNameOf(ends)}`);
          return [ends, new ProxiedLink(proxy, capture && dropListenerOf(capture, ends))] as const;
        });
      }),
    );
    return new ToxiproxyLinks(servers, links.flat());
  }

  async impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    if (this.#imposed.has(name)) throw new LabError('links', `a fault named ${name} is in force already`);
    const placements = this.#place(rules);
    // Noted before the calls, so that a failed imposition can still be lifted.
    this.#imposed.set(name, placements);
    await this.#messageFaults.impose(name, rules);
    await this.#add(placements);
  }

  hasMet(name: string): Promise<boolean> {
    return this.#messageFaults.hasMet(name);
  }

  async move(name: string, rules: readonly LinkRule[]): Promise<void> {
    const before = this.#inForce(name);
    const wanted = this.#place(rules);
    const isIn = (all: readonly LinkToxics[], one: LinkToxics): boolean =>
      all.some((other) => isSamePlace(one, other));
    const added = wanted.filter((one) => !isIn(before, one));
    const kept = before.filter((one) => isIn(wanted, one));
    const gone = before.filter((one) => !isIn(wanted, one));
    this.#imposed.set(name, [...before, ...added]);
    await this.#add(added);
    await this.#remove(gone);
    this.#imposed.set(name, [...kept, ...added]);
  }

  async lift(name: string): Promise<void> {
    const placements = this.#inForce(name);
    await this.#messageFaults.lift(name);
    await this.#remove(placements);
    this.#imposed.delete(name);
  }

  /** Lifts every name. Suspended nodes stay so: the server's own reset would enable their proxies. */
  async reset(): Promise<void> {
    for (const name of this.#imposed.keys()) await this.#messageFaults.lift(name);
    await this.#remove([...this.#imposed.values()].flat());
    this.#imposed.clear();
  }

  /**
   * Closes all links that lead to a node, before it is killed. Dials are refused until it is resumed.
   * Toxiproxy dials one connection after the other and without a limit, so a dead container would block its
   * links for seconds after the restart. Faults stay imposed.
   */
  async suspend(node: NodeId): Promise<void> {
    await this.#enable(node, false);
  }

  /** Opens everything that leads to a node, once it listens, with the faults that are imposed at the time. */
  async resume(node: NodeId): Promise<void> {
    await this.#enable(node, true);
  }

  async #enable(node: NodeId, enabled: boolean): Promise<void> {
    const calls = this.#links.flatMap(([{ to }, link]) => (to === node ? [() => link.enable(enabled)] : []));
    await inParallel(linksMax, calls);
  }

  #inForce(name: string): readonly LinkToxics[] {
    const placements = this.#imposed.get(name);
    if (placements === undefined) throw new LabError('links', `no fault named ${name} is in force`);
    return placements;
  }

  #place(rules: readonly LinkRule[]): LinkToxics[] {
    const imposition = ++this.#impositions;
    return rules.flatMap(toxicsOf).map(({ toxics, stream, ...pair }, place): LinkToxics => ({
      link: this.#link(pair, stream),
      toxics: toxics.map((body, position) => ({
        ...body,
        stream,
        name: `fault-${imposition}-${place}-${position}`,
      })),
    }));
  }

  async #add(placements: readonly LinkToxics[]): Promise<void> {
    const calls = placements.map((one) => () => one.link.add(one.toxics));
    await inParallel(linksMax, calls);
  }

  /** All toxics of a link at once, so that each link waits only once for held bytes. */
  async #remove(placements: readonly LinkToxics[]): Promise<void> {
    const byLink = Map.groupBy(placements, ({ link }) => link);
    const calls = [...byLink].map(([link, parts]) => {
      const names = parts.flatMap(({ toxics }) => toxics.map(({ name }) => name));
      return () => link.remove(names);
    });
    await inParallel(linksMax, calls);
  }

  #link({ from, to }: Flow, stream: ToxicPlacement['stream']): ProxiedLink {
    const [, link] =
      this.#links.find(([ends]) => ends.from === from && ends.to === to && takesToxics(ends, stream)) ?? [];
    if (link === undefined) throw new LabError('links', `there is no link from ${from} to ${to}`);
    return link;
  }
}

/** Tells the capture proxy when Toxiproxy drops what it forwards, so that it records those messages as lost. */
function dropListenerOf({ host, api }: Toxiproxy, ends: DirectedProxy): DropListener | undefined {
  if (ends.hop === undefined) return undefined;
  const link = proxyNameOf({ from: ends.from, to: ends.to });
  const side = ends.hop === 'after-capture' ? 'request' : 'answer';
  return (isDropped) => api.post(`${host}/dropped`, { link, side, isDropped });
}

/** Whether two impositions strike the same stream of the same link. */
function isSamePlace(one: LinkToxics, other: LinkToxics): boolean {
  return one.link === other.link && one.toxics[0]?.stream === other.toxics[0]?.stream;
}

/**
 * The name of the proxy between two ends. Node names cannot hold the separator, and URLs, into which
 * toxiproxy-node-client puts names, take it as it is.
 */
export function proxyNameOf({ from, to, hop }: Flow & Pick<DirectedProxy, 'hop'>): string {
  return hop === 'after-capture' ? `${from}~${to}~return` : `${from}~${to}`;
}
