import type { Proxy } from 'toxiproxy-node-client';
import { setTimeout as sleep } from 'node:timers/promises';
import { retry } from '../../support/retry.ts';
import { ProxyCallError } from './toxiproxy-client.ts';
import type { ToxicBody } from './toxics-of.ts';

/** A toxic with its name and place on one proxy. */
export interface NamedToxic extends ToxicBody {
  readonly name: string;
  readonly stream: 'upstream' | 'downstream';
}

/** Called after the proxy has begun to drop all bytes, and before it stops: it never claims a drop that did not occur. */
export type DropListener = (isDropped: boolean) => Promise<unknown>;

/** By type, attributes that let everything through. Other toxics never hold bytes back. */
const relaxed: Partial<Record<ToxicBody['type'], ToxicBody['attributes']>> = {
  latency: { latency: 0, jitter: 0 },
  bandwidth: { rate: 1_000_000 },
  slicer: { average_size: 65_536, size_variation: 0, delay: 0 },
};
/** The bytes that a relaxed toxic held back leave within this time. */
const relaxMs = 40;

/**
 * One directed link: a proxy on the server, its wanted state, and the calls that bring it about, one at a
 * time.
 *
 * Toxiproxy holds the proxy's lock while it removes a toxic and pushes the held bytes on. If the receiving
 * node has given up the connection, as nodes do during a long `hold`, it does not take those bytes, and the
 * proxy answers no call for many seconds, or ever. So a toxic that holds bytes is first relaxed, which
 * releases them without the lock. A proxy that is stuck all the same is made anew in its wanted state.
 */
export class ProxiedLink {
  readonly #proxy: Proxy;
  /** In force, or to be: in the order in which they were added. */
  readonly #toxics = new Map<string, NamedToxic>();
  readonly #onDrop: DropListener | undefined;
  #isDropping = false;
  #enabled = false;
  #turn: Promise<void> = Promise.resolve();

  /** @param proxy as the server made it, disabled and without toxics */
  constructor(proxy: Proxy, onDrop?: DropListener) {
    this.#onDrop = onDrop;
    this.#proxy = proxy;
  }

  async add(toxics: readonly NamedToxic[]): Promise<void> {
    await this.#inTurn(async () => {
      // Noted before the calls, so that the toxics of a failed call can still be removed.
      for (const toxic of toxics) this.#toxics.set(toxic.name, toxic);
      await this.#orAnew(() => this.#addToxics(toxics));
      await this.#reportDrops();
    });
  }

  async remove(names: readonly string[]): Promise<void> {
    await this.#inTurn(async () => {
      const leaving = names.flatMap((name) => this.#toxics.get(name) ?? []);
      const inOrder = [...this.#toxics.values()];
      const isOvertaken = hasLater(inOrder, new Set(names));
      for (const { name } of leaving) this.#toxics.delete(name);
      await this.#reportDrops();
      if (resetsBehind(inOrder)) return this.#makeAnew();
      await this.#orAnew(async () => {
        const holding = leaving.filter(({ type }) => type in relaxed);
        const { api } = this.#proxy;
        const path = `${this.#proxy.getPath()}/toxics`;
        for (const { name, type } of holding)
          await unlessGone(api.post(`${path}/${name}`, { attributes: relaxed[type], toxicity: 1 }));
        if (holding.length > 0) await sleep(relaxMs);
        if (isOvertaken) await this.#makeAnew();
        // The last that was added goes first.
        else for (const { name } of leaving.toReversed()) await unlessGone(api.delete(`${path}/${name}`));
      });
    });
  }

  async enable(enabled: boolean): Promise<void> {
    await this.#inTurn(async () => {
      this.#enabled = enabled;
      const { listen, upstream } = this.#proxy;
      await patiently(() => this.#proxy.update({ listen, upstream, enabled }));
    });
  }

  /**
   * Calls on one proxy are made one after the other, so that a proxy made anew has the state that all of them
   * want.
   */
  async #inTurn(task: () => Promise<void>): Promise<void> {
    const mine = this.#turn.then(task);
    this.#turn = mine.catch(() => undefined);
    await mine;
  }

  async #reportDrops(): Promise<void> {
    const isDropping = dropsAll(this.#toxics.values());
    if (isDropping !== this.#isDropping) await this.#onDrop?.(isDropping);
    this.#isDropping = isDropping;
  }

  async #orAnew(calls: () => Promise<void>): Promise<void> {
    try {
      await calls();
    } catch (error) {
      if (!isTimeout(error)) throw error;
      await this.#makeAnew();
    }
  }

  /** This ends its connections, also stuck ones. */
  async #makeAnew(): Promise<void> {
    const { name, listen, upstream } = this.#proxy;
    await patiently(() => unlessGone(this.#proxy.remove()));
    await this.#proxy.toxiproxy.createProxy({ name, listen, upstream, enabled: false });
    // Enabled last, so that no byte crosses a partition while its toxics are missing.
    await this.#addToxics(this.#toxics.values());
    if (this.#enabled) await this.#proxy.update({ listen, upstream, enabled: true });
  }

  async #addToxics(toxics: Iterable<NamedToxic>): Promise<void> {
    for (const toxic of toxics) await this.#proxy.addToxic<unknown>({ ...toxic, toxicity: 1 });
  }
}

/** A response that is in flight when `reset_peer` is removed still arrives, and the leader may count it. */
function dropsAll([first]: Iterable<NamedToxic>): boolean {
  return first?.type === 'timeout' || (first?.type === 'reset_peer' && first.stream === 'upstream');
}

/** A toxic that is gone, or was never added, needs no removal. */
async function unlessGone(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    if (!(error instanceof ProxyCallError && error.status === 404)) throw error;
  }
}

/** Toxiproxy stops a proxy only when its dial to a dead node has failed, which takes three seconds. */
const attemptsMax = 4;

function patiently(call: () => Promise<unknown>): Promise<unknown> {
  return retry(call, (error, attempts) => isTimeout(error) && attempts < attemptsMax);
}

const isTimeout = (error: unknown): boolean => error instanceof ProxyCallError && error.timedOut;

/**
 * Whether connections are reset behind another toxic of the same stream. While one ends, that toxic waits for
 * a reader that is gone; a call that asks it to let go would wait with it.
 */
function resetsBehind(inOrder: readonly NamedToxic[]): boolean {
  return inOrder.some(
    ({ type, stream }, index) =>
      type === 'reset_peer' && inOrder.slice(0, index).some((earlier) => earlier.stream === stream),
  );
}

/**
 * Whether a toxic that stays was added after one that leaves, on the same stream. Toxiproxy 2.12 leaves the
 * stub of a removed toxic in the chain of a connection whose beginning has closed. If a later toxic still
 * holds bytes, the connection keeps wrong positions, and the next toxic that is added to it ends the server
 * (index out of range in `AddToxic`).
 */
function hasLater(inOrder: readonly NamedToxic[], leaving: ReadonlySet<string>): boolean {
  return inOrder.some(
    ({ name, stream }, index) =>
      !leaving.has(name) &&
      inOrder.slice(0, index).some((earlier) => leaving.has(earlier.name) && earlier.stream === stream),
  );
}
