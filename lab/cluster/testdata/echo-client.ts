import { expect } from '@jest/globals';
import type { NodeId } from '../../formats/history/history.ts';
import type { Cluster, Entrance, NodeExit } from '../cluster.ts';
import { eventually } from './eventually.ts';

/** A peer is cut off if nothing came from it for this long: twelve hellos of an echo node were lost. */
export const silenceMs = 600;
/** A request that is meant to be lost waits this long. */
export const lostRequestTimeoutMs = 400;

/** A cluster of echo nodes, on which several cases run in turn. */
export interface Trial {
  readonly cluster: Cluster;
  readonly echo: EchoClient;
  /** All so far. */
  readonly exits: readonly NodeExit[];
}

/** An echo node's count of one kind of message from one peer. */
export interface Tally {
  readonly count: number;
  readonly lastNumber: number;
  /** Numbers that were skipped: messages that were lost. */
  readonly missing: number;
  /** Numbers that came after a higher one, or twice. */
  readonly disordered: number;
  /** Since the last one came, or null when none ever did. */
  readonly agoMs: number | null;
}

export interface Hearing {
  readonly hello: Tally;
  readonly answer: Tally;
  /** Connections that this node made to the peer, and dials that were refused. */
  readonly connections: number;
  readonly refused: number;
}

/** Speaks to the nodes of `echo-node.mjs`. */
export class EchoClient {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** The messages that `at` has received from `from`. */
  async hearing(at: NodeId, from: NodeId): Promise<Hearing> {
    const status = (await this.#call(at, 'observer', 'GET', '/status')) as {
      readonly hearing: Readonly<Record<NodeId, Hearing>>;
    };
    const hearing = status.hearing[from];
    if (hearing === undefined) throw new Error(`${at} does not know ${from}`);
    return hearing;
  }

  /** Resolves when `at` hears `from`, both on connections of its own and on those of the other. */
  async hears(at: NodeId, from: NodeId): Promise<void> {
    await eventually(async () => {
      const { hello, answer } = await this.hearing(at, from);
      expect(hello.agoMs ?? Infinity).toBeLessThan(silenceMs);
      expect(answer.agoMs ?? Infinity).toBeLessThan(silenceMs);
    });
  }

  /** Resolves when nothing has come from `from` for a while, neither on its own connections nor in answers. */
  async deafTo(at: NodeId, from: NodeId): Promise<void> {
    await eventually(async () => {
      const { hello, answer } = await this.hearing(at, from);
      expect(hello.agoMs).toBeGreaterThan(silenceMs);
      expect(answer.agoMs).toBeGreaterThan(silenceMs);
    });
  }

  async environment(at: NodeId): Promise<Readonly<Record<string, string>>> {
    return (await this.#call(at, 'observer', 'GET', '/environment')) as Record<string, string>;
  }

  async counter(at: NodeId): Promise<number> {
    const { counter } = (await this.#call(at, 'observer', 'GET', '/counter')) as { readonly counter: number };
    return counter;
  }

  async increment(at: NodeId, entrance: Entrance, timeoutMs?: number): Promise<void> {
    await this.#call(at, entrance, 'POST', '/counter', timeoutMs);
  }

  /** The node flushes its counter to its disk. */
  async flush(at: NodeId): Promise<void> {
    await this.#call(at, 'observer', 'POST', '/flush');
  }

  /** The node writes another file of this size to its disk. */
  async fill(at: NodeId, bytes: number): Promise<void> {
    await this.#call(at, 'observer', 'POST', `/fill/${bytes}`);
  }

  /** The node ends by itself, with exit code 3. */
  async exit(at: NodeId): Promise<void> {
    await this.#call(at, 'observer', 'POST', '/exit');
  }

  async #call(
    node: NodeId,
    entrance: Entrance,
    method: 'GET' | 'POST',
    path: string,
    timeoutMs = 5000,
  ): Promise<unknown> {
    const answer = await this.#cluster.endpoint(node, entrance).send({ method, path, timeoutMs });
    if (answer.status !== 200) throw new Error(`${method} ${path} at ${node} answered ${answer.status}`);
    return JSON.parse(answer.body);
  }
}
