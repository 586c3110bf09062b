import { ProxyCallError } from './toxiproxy-client.ts';

/**
 * Recovers a proxy server whose API has stopped responding, by restarting it and recreating its proxies.
 *
 * Nothing less is enough for Toxiproxy. To change a toxic, it locks the proxy and waits until the toxic has
 * written its bytes, which takes forever if the receiver does not read. Deleting that proxy then blocks too, and
 * holds the lock of the whole server (Shopify/toxiproxy#558).
 */
export class ServerRecovery {
  readonly #restart: (() => Promise<void>) | undefined;
  readonly #recreateProxies: () => Promise<void>;
  readonly #changes = new Set<Promise<void>>();
  #recovery: Promise<void> | undefined;

  /**
   * @param restart undefined for the built-in proxy, which has no locks, and times out only if the machine stalls
   * @param recreateProxies replaces each proxy with one that is in the desired state
   */
  constructor(restart: (() => Promise<void>) | undefined, recreateProxies: () => Promise<void>) {
    this.#restart = restart;
    this.#recreateProxies = recreateProxies;
  }

  /**
   * Runs `change`, and recovers the server if a call times out. The change is not repeated, so it must record
   * the desired state before its first call. If a recovery fails, this and all later changes reject.
   */
  async apply(change: () => Promise<void>): Promise<void> {
    while (this.#recovery !== undefined) await this.#recovery;
    const running = change();
    this.#changes.add(running);
    try {
      await running;
    } catch (error) {
      await this.#recoverFrom(error);
    } finally {
      this.#changes.delete(running);
    }
    // A restart for another change undoes this one until the recovery is over.
    await Promise.resolve(this.#recovery);
  }

  async #recoverFrom(error: unknown): Promise<void> {
    // During a recovery, other errors come from the restart.
    if (this.#recovery === undefined && !(error instanceof ProxyCallError && error.timedOut)) throw error;
    await (this.#recovery ??= this.#recover());
  }

  async #recover(): Promise<void> {
    await this.#restart?.();
    await Promise.allSettled(this.#changes);
    await this.#recreateProxies();
    this.#recovery = undefined;
  }
}
