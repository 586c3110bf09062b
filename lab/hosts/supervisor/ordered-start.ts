/** Forms a new cluster one node at a time, for systems in which the first node bootstraps and the others join it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { partialStatusSchema, type NodeId } from '../../formats/history/history.ts';
import { messageOf, usage } from '../../support/lab-error.ts';
import { parseJson } from '../../support/parse-json.ts';
import { retry } from '../../support/retry.ts';
import type { Adapter, LaunchSettings, NodeHandle } from '../../adapters/adapter.ts';
import type { Endpoint } from '../../adapters/endpoint.ts';

/** The default timeout of a request in the node contract. */
const requestTimeoutMs = 2_000;
/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const pauseMs = 100;
/** A cluster that has a leader accepts a join without an election, in a few round trips. */
const joinMs = 1_000;

export interface StartingNode {
  readonly id: NodeId;
  readonly start: () => Promise<void>;
  readonly settings: () => LaunchSettings;
  readonly endpoint: Endpoint;
  readonly handle: (timeoutMs: number) => NodeHandle;
  /** Whether the node has sent anything to a peer. */
  readonly hasContactedPeers: () => Promise<boolean>;
}

export function startsInOrder(adapter: Adapter): boolean {
  return adapter.startsInOrder === true || adapter.join !== undefined;
}

/** Returns the nodes that must stay in the cluster, each with the reason. */
export function neededBy(adapter: Adapter, [first]: readonly NodeId[]): ReadonlyMap<NodeId, string> {
  const needs = adapter.members?.needs;
  if (needs !== undefined) return new Map(Object.entries(needs));
  const reason = 'the other nodes join it; if they need it only then, set members.needs to {}';
  return new Map(startsInOrder(adapter) && first !== undefined ? [[first, reason]] : []);
}

export class OrderedStart implements Disposable {
  readonly #adapter: Pick<Adapter, 'join' | 'status'>;
  readonly #limitMs: number;
  readonly #settleMs: number;
  readonly #started = new Map<NodeId, StartingNode>();
  #turn: Promise<unknown> = Promise.resolve();
  #hasGivenUp = false;
  #isDisposed = false;

  /**
   * @param limitMs how long to wait for a write, and for a join
   * @param settleMs how long a new node gets no operations at most. Many listen before they have bootstrapped or joined.
   */
  constructor(adapter: Pick<Adapter, 'join' | 'status'>, limitMs: number, settleMs = 0) {
    this.#settleMs = settleMs;
    this.#adapter = adapter;
    this.#limitMs = limitMs;
  }

  /**
   * Starts an empty node after those of all earlier calls.
   * @throws LabError `usage` if the adapter's `join` keeps failing
   */
  start(node: StartingNode): Promise<void> {
    const started = this.#turn.then(() => this.#start(node));
    this.#turn = started.catch(() => this.#giveUp());
    return started;
  }

  onWiped(node: NodeId): void {
    this.#started.delete(node);
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
  }

  async #start(node: StartingNode): Promise<void> {
    const members = [...this.#started.values()];
    const [first] = members;
    // Without a write the nodes start anyway, so that the adapter check can report the cause.
    if (first !== undefined && !this.#hasGivenUp)
      await this.#repeat(() => write(members)).catch(() => this.#giveUp());
    await node.start();
    if (!this.#hasGivenUp) await this.#settle(node);
    this.#started.set(node.id, node);
    if (first === undefined) return;
    const join = async (): Promise<void> =>
      this.#adapter.join?.(first.handle(this.#limitMs), node.settings(), node.handle(this.#limitMs));
    await this.#repeat(join).catch((error: unknown) => {
      throw usage(`${node.id} could not join ${first.id}: ${messageOf(error)}\nCheck the adapter's "join".`);
    });
  }

  /** Waits until the node knows a leader. If it shows none, a joiner gets a moment after its first message. */
  async #settle(node: StartingNode): Promise<void> {
    let untilMs = performance.now() + this.#settleMs;
    while (!this.#isDisposed && performance.now() < untilMs && !(await this.#knowsLeader(node))) {
      if (this.#started.size > 0 && (await node.hasContactedPeers().catch(() => false)))
        untilMs = Math.min(untilMs, performance.now() + joinMs);
      await sleep(pauseMs);
    }
  }

  async #knowsLeader({ id, endpoint }: StartingNode): Promise<boolean> {
    if (this.#adapter.status === undefined) return false;
    const request = { method: 'GET', path: '/status', timeoutMs: requestTimeoutMs } as const;
    const response = await endpoint.send(request).catch(() => undefined);
    const { leader } = partialStatusSchema.safeParse(parseJson(response?.body ?? '')).data ?? {};
    // A joiner that leads has a cluster of its own. Only the adapter's `join` can end that.
    const mayLead = this.#started.size === 0 || this.#adapter.join !== undefined;
    return typeof leader === 'string' && (leader !== id || mayLead);
  }

  #giveUp(): void {
    this.#hasGivenUp = true;
  }

  #repeat(attempt: () => Promise<void>): Promise<void> {
    const untilMs = performance.now() + (this.#hasGivenUp ? requestTimeoutMs : this.#limitMs);
    return retry(attempt, () => !this.#isDisposed && performance.now() < untilMs, pauseMs);
  }
}

/** Tries the members in turn, so that no write is still in progress when the next node joins. */
async function write(members: readonly StartingNode[]): Promise<void> {
  const request = { method: 'PUT', path: '/registers/started', body: '{"value":"1"}' } as const;
  for (const { endpoint } of members) {
    const response = await endpoint.send({ ...request, timeoutMs: requestTimeoutMs }).catch(() => undefined);
    if (response?.status === 200) return;
  }
  throw new Error('no member accepts a write');
}
