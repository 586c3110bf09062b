import { expect } from '@jest/globals';
import type { NodeId } from '../../formats/history/history.ts';
import type { Cluster, AccessPath, NodeExit } from '../../cluster/cluster.ts';
import { eventually } from '../../support/testing/eventually.ts';

/**
 * A peer counts as cut off if no message from it arrives for this long. Normally twelve `hello` messages
 * arrive in that time.
 */
export const silenceMs = 600;
/** The timeout for a request that the test expects to be lost. */
export const lostRequestTimeoutMs = 400;

/** A cluster of echo nodes that several tests share, one after the other. */
export interface Fixture {
  readonly cluster: Cluster;
  readonly echo: EchoClient;
  /** All exits reported so far. */
  readonly exits: readonly NodeExit[];
}

/** An echo node's statistics for one kind of message (`hello` or `response`) from one peer. */
export interface Tally {
  readonly count: number;
  readonly lastNumber: number;
  /** The number of sequence numbers that were skipped, that is, of lost messages. */
  readonly missing: number;
  /** The number of messages that arrived out of order or twice. */
  readonly disordered: number;
  /** The time since the last message, or null if none has arrived. */
  readonly agoMs: number | null;
}

export interface Inbound {
  readonly hello: Tally;
  readonly response: Tally;
  /** How many of this node's connection attempts to the peer succeeded, and how many were refused. */
  readonly connections: number;
  readonly refused: number;
}

/** A client for the HTTP API of `echo-node.mjs`. */
export class EchoClient {
  readonly #cluster: Cluster;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Returns the counts of the messages that `at` has received from `from`. */
  async inbound(at: NodeId, from: NodeId): Promise<Inbound> {
    const status = (await this.#call(at, 'observer', 'GET', '/status')) as {
      readonly inbound: Readonly<Record<NodeId, Inbound>>;
    };
    const inbound = status.inbound[from];
    if (inbound === undefined) throw new Error(`${at} does not know ${from}`);
    return inbound;
  }

  /** Waits until the node `at` has recently received both a `hello` and a `response` message from `from`. */
  async receivesFrom(at: NodeId, from: NodeId): Promise<void> {
    await eventually(async () => {
      const { hello, response } = await this.inbound(at, from);
      expect(hello.agoMs ?? Infinity).toBeLessThan(silenceMs);
      expect(response.agoMs ?? Infinity).toBeLessThan(silenceMs);
    });
  }

  /**
   * Waits until the node `at` has received nothing from the node `from` for `silenceMs`, neither a `hello` nor a
   * `response`. Call `receivesFrom` before the fault: a link that never carried a message does not count as cut off.
   */
  async isCutOffFrom(at: NodeId, from: NodeId): Promise<void> {
    await eventually(async () => {
      const { hello, response } = await this.inbound(at, from);
      expect(hello.agoMs).toBeGreaterThan(silenceMs);
      expect(response.agoMs).toBeGreaterThan(silenceMs);
    });
  }

  async environment(at: NodeId): Promise<Readonly<Record<string, string>>> {
    return (await this.#call(at, 'observer', 'GET', '/environment')) as Record<string, string>;
  }

  async counter(at: NodeId): Promise<number> {
    const { counter } = (await this.#call(at, 'observer', 'GET', '/counter')) as { readonly counter: number };
    return counter;
  }

  async increment(at: NodeId, via: AccessPath, timeoutMs?: number): Promise<void> {
    await this.#call(at, via, 'POST', '/counter', timeoutMs);
  }

  /** Makes the node flush its counter to disk. */
  async flush(at: NodeId): Promise<void> {
    await this.#call(at, 'observer', 'POST', '/flush');
  }

  /** Makes the node write a new file of this size. */
  async fill(at: NodeId, bytes: number): Promise<void> {
    await this.#call(at, 'observer', 'POST', `/fill/${bytes}`);
  }

  /** Makes the node exit with code 3. */
  async exit(at: NodeId): Promise<void> {
    await this.#call(at, 'observer', 'POST', '/exit');
  }

  async #call(
    node: NodeId,
    via: AccessPath,
    method: 'GET' | 'POST',
    path: string,
    timeoutMs = 5000,
  ): Promise<unknown> {
    const response = await this.#cluster.endpoint(node, via).send({ method, path, timeoutMs });
    if (response.status !== 200) throw new Error(`${method} ${path} at ${node} returned ${response.status}`);
    return JSON.parse(response.body);
  }
}
