import type { Toxiproxy } from 'toxiproxy-node-client';
import { LabError } from '../support/lab-error.ts';
import type { Flow, LinkRule } from './links.ts';
import type { ProxyStream } from './proxy/toxic.ts';

/** Injects the faults that select single messages or connections, which no toxic can, into the built-in proxy. */
export class SelectiveFaults {
  readonly #proxy: Toxiproxy | undefined;
  readonly #streamsOf: (flow: Flow) => ProxyStream[];
  /** The URL of each active fault. */
  readonly #active = new Map<string, string>();

  /** @param proxy the capture proxy, or undefined if messages are not captured */
  constructor(proxy: Toxiproxy | undefined, streamsOf: (flow: Flow) => ProxyStream[]) {
    this.#proxy = proxy;
    this.#streamsOf = streamsOf;
  }

  /** Does nothing for the rules of other faults. */
  async impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    const effect = rules[0]?.effect;
    const flows = rules.map(({ flow }) => flow);
    if (effect?.kind === 'message') await this.#create('message-faults', name, { flows, effect });
    if (effect?.kind === 'held-connection')
      await this.#create('holds', name, { ...effect, streams: flows.flatMap(this.#streamsOf) });
  }

  async hasMet(name: string): Promise<boolean> {
    const url = this.#active.get(name);
    return (
      url !== undefined && (await this.#listening().api.get<{ readonly hasMet: boolean }>(url)).data.hasMet
    );
  }

  async lift(name: string): Promise<void> {
    const url = this.#active.get(name);
    this.#active.delete(name);
    if (url !== undefined) await this.#listening().api.delete(url);
  }

  async #create(route: string, name: string, fields: object): Promise<void> {
    const { host, api } = this.#listening();
    this.#active.set(name, `${host}/${route}/${encodeURIComponent(name)}`);
    await api.post(`${host}/${route}`, { name, ...fields });
  }

  #listening(): Toxiproxy {
    if (this.#proxy !== undefined) return this.#proxy;
    throw new LabError(
      'environment',
      'This cluster does not capture messages, so it cannot inject the fault "message". Use --cluster process.',
    );
  }
}
