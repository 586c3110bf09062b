import type { Toxiproxy } from 'toxiproxy-node-client';
import { LabError } from '../../support/lab-error.ts';
import type { LinkRule } from './links.ts';

/** Has the proxy that listens between the nodes strike single messages. */
export class MessageFaults {
  readonly #proxy: Toxiproxy | undefined;
  readonly #inForce = new Set<string>();

  /** @param proxy undefined if none reads the messages */
  constructor(proxy: Toxiproxy | undefined) {
    this.#proxy = proxy;
  }

  /** Does nothing without a rule on messages. */
  async impose(name: string, rules: readonly LinkRule[]): Promise<void> {
    const effect = rules.map((rule) => rule.effect).find(({ kind }) => kind === 'message');
    if (effect === undefined) return;
    const { host, api } = this.#listening();
    this.#inForce.add(name);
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
    if (!this.#inForce.delete(name)) return;
    const { host, api } = this.#listening();
    await api.delete(`${host}/message-faults/${encodeURIComponent(name)}`);
  }

  #listening(): Toxiproxy {
    if (this.#proxy !== undefined) return this.#proxy;
    throw new LabError(
      'environment',
      'The links of this cluster do not tell messages apart, so the fault "message" cannot be had; use --cluster process.',
    );
  }
}
