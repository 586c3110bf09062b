import type { Toxiproxy } from 'toxiproxy-node-client';
import { LabError } from '../support/lab-error.ts';
import type { LinkRule } from './links.ts';

/** Injects faults that target a single message, through the API of the proxy that captures messages. */
export class MessageFaults {
  readonly #proxy: Toxiproxy | undefined;
  readonly #active = new Set<string>();

  /** @param proxy the capture proxy, or undefined if messages are not captured */
  constructor(proxy: Toxiproxy | undefined) {
    this.#proxy = proxy;
  }

  /** Does nothing unless one of the rules is a message fault. */
  async impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    const effect = rules.map((rule) => rule.effect).find(({ kind }) => kind === 'message');
    if (effect === undefined) return;
    const { host, api } = this.#listening();
    this.#active.add(name);
    await api.post(`${host}/message-faults`, { name, flows: rules.map(({ flow }) => flow), effect });
  }

  async hasMet(name: string): Promise<boolean> {
    const { host, api } = this.#listening();
    const { data } = await api.get<{ readonly hasMet: boolean }>(
      `${host}/message-faults/${encodeURIComponent(name)}`,
    );
    return data.hasMet;
  }

  async lift(name: string): Promise<void> {
    if (!this.#active.delete(name)) return;
    const { host, api } = this.#listening();
    await api.delete(`${host}/message-faults/${encodeURIComponent(name)}`);
  }

  #listening(): Toxiproxy {
    if (this.#proxy !== undefined) return this.#proxy;
    throw new LabError(
      'environment',
      'This cluster does not capture messages, so it cannot inject the fault "message". Use --cluster process.',
    );
  }
}
