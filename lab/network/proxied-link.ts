import type { Proxy } from 'toxiproxy-node-client';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ServerRecovery } from './server-recovery.ts';
import { ProxyCallError } from './toxiproxy-client.ts';
import type { ToxicBody } from './toxics-of.ts';

/** A Toxiproxy toxic, with its name and the direction (`stream`) in which it acts on its proxy. */
export interface NamedToxic extends ToxicBody {
  readonly name: string;
  readonly stream: 'upstream' | 'downstream';
}

/**
 * Reports whether the proxy is dropping all bytes. The listener is called with `true` after dropping has
 * started, and with `false` before dropping stops. This order ensures that a delivered message is never
 * reported as dropped.
 */
export type DropListener = (isDropped: boolean) => Promise<unknown>;

/**
 * For each toxic type that can buffer bytes, the attributes that make it pass all bytes without delay. `bandwidth`
 * holds one chunk at most, and Toxiproxy 2.12 can crash if the rate rises while it is splitting that chunk.
 */
const relaxed: Partial<Record<ToxicBody['type'], ToxicBody['attributes']>> = {
  latency: { latency: 0, jitter: 0 },
  slicer: { average_size: 65_536, size_variation: 0, delay: 0 },
};
/** How long a toxic needs to release its buffered bytes after it is given the `relaxed` attributes. */
const relaxMs = 40;

/**
 * One directed link: a Toxiproxy proxy, and the toxics that the proxy should have. API calls for one link run
 * one at a time.
 */
export class ProxiedLink {
  readonly #proxy: Proxy;
  readonly #recovery: ServerRecovery;
  /** The desired toxics, in the order in which they were added. */
  readonly #toxics = new Map<string, NamedToxic>();
  readonly #onDrop: DropListener | undefined;
  #isDropping = false;
  #enabled = false;
  #turn: Promise<void> = Promise.resolve();

  /** @param proxy a new proxy, disabled and without toxics */
  constructor(proxy: Proxy, recovery: ServerRecovery, onDrop?: DropListener) {
    this.#proxy = proxy;
    this.#recovery = recovery;
    this.#onDrop = onDrop;
  }

  /** Creates the proxy, if the server does not have it yet. */
  async create(toxics: readonly NamedToxic[]): Promise<void> {
    for (const toxic of toxics) this.#toxics.set(toxic.name, toxic);
    await this.#inTurn(() => this.#recovery.apply(() => this.recreate()));
  }

  async add(toxics: readonly NamedToxic[]): Promise<void> {
    await this.#inTurn(async () => {
      await this.#recovery.apply(() => {
        for (const toxic of toxics) this.#toxics.set(toxic.name, toxic);
        return this.#addToxics(toxics);
      });
      await this.#reportDrops(this.#toxics.values());
    });
  }

  async remove(names: readonly string[]): Promise<void> {
    await this.#inTurn(async () => {
      await this.#reportDrops(this.#toxics.values().filter(({ name }) => !names.includes(name)));
      await this.#recovery.apply(() => this.#removeToxics(names));
    });
  }

  async enable(enabled: boolean): Promise<void> {
    await this.#inTurn(() =>
      this.#recovery.apply(async () => {
        this.#enabled = enabled;
        const { listen, upstream } = this.#proxy;
        await this.#proxy.update({ listen, upstream, enabled });
      }),
    );
  }

  /** Deletes the proxy, which closes its connections, and creates it again in the desired state. */
  async recreate(): Promise<void> {
    const { name, listen, upstream } = this.#proxy;
    await unlessGone(this.#proxy.remove());
    await this.#proxy.toxiproxy.createProxy({ name, listen, upstream, enabled: false });
    // Enable the proxy only after adding its toxics, so that no byte can cross a partition in between.
    await this.#addToxics(this.#toxics.values());
    if (this.#enabled) await this.#proxy.update({ listen, upstream, enabled: true });
  }

  /** Serializes the tasks on this proxy, so that a recreated proxy reflects all earlier changes. */
  async #inTurn(task: () => Promise<void>): Promise<void> {
    const mine = this.#turn.then(task);
    this.#turn = mine.catch(() => undefined);
    await mine;
  }

  async #reportDrops(toxics: Iterable<NamedToxic>): Promise<void> {
    const isDropping = dropsAll(toxics);
    if (isDropping !== this.#isDropping) await this.#onDrop?.(isDropping);
    this.#isDropping = isDropping;
  }

  async #removeToxics(names: readonly string[]): Promise<void> {
    const leaving = names.flatMap((name) => this.#toxics.get(name) ?? []);
    const inOrder = [...this.#toxics.values()];
    for (const { name } of leaving) this.#toxics.delete(name);
    if (resetsBehind(inOrder)) return this.recreate();
    // Let the toxics release their bytes first. A removal flushes them with the proxy locked, and waits five
    // seconds for each chunk if the receiver has abandoned the connection, as nodes do during a long `hold`.
    const holding = leaving.filter(({ type }) => type in relaxed);
    const { api } = this.#proxy;
    const path = `${this.#proxy.getPath()}/toxics`;
    for (const { name, type } of holding)
      await unlessGone(api.post(`${path}/${name}`, { attributes: relaxed[type], toxicity: 1 }));
    if (holding.length > 0) await sleep(relaxMs);
    if (hasLater(inOrder, new Set(names))) return this.recreate();
    for (const { name } of leaving.toReversed()) await unlessGone(api.delete(`${path}/${name}`));
  }

  async #addToxics(toxics: Iterable<NamedToxic>): Promise<void> {
    for (const toxic of toxics) await this.#proxy.addToxic<unknown>({ ...toxic, toxicity: 1 });
  }
}

/**
 * Whether these toxics are certain to drop every byte. A downstream `reset_peer` does not count: if it is
 * removed while a response is in flight, that response is still delivered.
 */
function dropsAll([first]: Iterable<NamedToxic>): boolean {
  return first?.type === 'timeout' || (first?.type === 'reset_peer' && first.stream === 'upstream');
}

/** Ignores a 404: a toxic or proxy that does not exist need not be removed. */
async function unlessGone(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!(error instanceof ProxyCallError && error.status === 404)) throw error;
  }
}

/**
 * Whether a `reset_peer` toxic comes after another toxic on the same stream. If so, the proxy must be
 * recreated instead of updated. During a connection reset, nothing reads the earlier toxic's output, so that
 * toxic blocks. An API call that updates or removes it would block too.
 */
function resetsBehind(inOrder: readonly NamedToxic[]): boolean {
  return inOrder.some(
    ({ type, stream }, index) =>
      type === 'reset_peer' && inOrder.slice(0, index).some((earlier) => earlier.stream === stream),
  );
}

/**
 * Whether one of the `leaving` toxics is followed, on the same stream, by a toxic that stays. If so, the
 * proxy must be recreated, because a plain removal can trigger a crash in Toxiproxy 2.12.
 *
 * The bug affects connections that the sender has closed while a later toxic still buffers bytes. The removed
 * toxic leaves a stub in the connection's list of toxics, so the list's indexes are wrong. Adding the next
 * toxic then crashes the server (index out of range in `AddToxic`).
 */
function hasLater(inOrder: readonly NamedToxic[], leaving: ReadonlySet<string>): boolean {
  return inOrder.some(
    ({ name, stream }, index) =>
      !leaving.has(name) &&
      inOrder.slice(0, index).some((earlier) => leaving.has(earlier.name) && earlier.stream === stream),
  );
}
