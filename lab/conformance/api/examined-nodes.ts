/**
 * The checks' interface to the cluster: it sends requests, and stops and starts nodes. Every wait has a
 * timeout.
 */
import { NodeStartError, type Cluster, type AccessPath } from '../../cluster/cluster.ts';
import type { EndpointRequest } from '../../adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { guaranteesOf, type Guarantees } from '../../formats/history/guarantees.ts';
import { describeStartCrash } from './describe-crash.ts';
import { write, type ApiRequest } from './requests.ts';
import { exchange, exchangeWithStore, jsonObjectOf, responseOf, type Exchange } from './exchange.ts';
import { isMaybe, problemTypeOf, type ResponseExpectation } from './expectations.ts';
import type { ApiLimits } from './limits.ts';
import { settledLocalRead } from './local-read.ts';
import { Mismatch, SkipError } from './mismatch.ts';
import { Records } from './records.ts';
import { adapterLimitMs } from '../../formats/history/limits.ts';

/** The interval for polling and retries. */
const pollMs = 50;
/** A check waits for a leader at most this often. */
const leaderWaitsMax = 6;

export type StartOutcome = 'up' | NodeStartError;

export class ExaminedNodes {
  readonly cluster: Cluster;
  readonly guarantees: Guarantees;
  readonly limits: ApiLimits;
  readonly names: readonly NodeId[];
  /** How long to wait for a leader. */
  leaderMs: number;
  /** Observations collected across all checks. */
  readonly records = new Records();
  /** The outcome of each node's first start. */
  readonly starts = new Map<NodeId, StartOutcome>();
  /** What the current check has done to the nodes. A failure shows that between its requests. */
  faults: readonly string[] = [];
  readonly #running = new Set<NodeId>();
  readonly #signal: AbortSignal | undefined;
  #leader: NodeId | undefined;
  #keysUsed = 0;

  /** @param signal once it has aborted, every request, start and poll rejects */
  constructor(cluster: Cluster, limits: ApiLimits, signal?: AbortSignal, names = cluster.nodes) {
    this.#signal = signal;
    this.cluster = cluster;
    this.guarantees = guaranteesOf(cluster);
    const leaderMs = Math.max(limits.leaderMs, adapterLimitMs);
    this.limits = this.guarantees.keepsTimeLimits
      ? limits
      : { ...limits, leaderMs, checkMs: leaderWaitsMax * leaderMs };
    this.names = names;
    this.leaderMs = this.limits.leaderMs;
    cluster.onExit((exit) => {
      this.#running.delete(exit.node);
      this.records.exits.push(exit);
    });
  }

  /** Returns a key that no check has used. */
  freshKey(): string {
    this.#keysUsed += 1;
    return `doctor-${this.#keysUsed}`;
  }

  get first(): NodeId {
    const [first] = this.names;
    if (first === undefined) throw new SkipError('lab', 'the cluster has no nodes');
    return first;
  }

  get running(): readonly NodeId[] {
    return this.names.filter((node) => this.#running.has(node));
  }

  get down(): readonly NodeId[] {
    return this.names.filter((node) => !this.#running.has(node));
  }

  othersThan(node: NodeId): readonly NodeId[] {
    return this.names.filter((other) => other !== node);
  }

  /** Sends one request to one node, without retries. */
  send(node: NodeId, { json, ...fields }: ApiRequest): Promise<Exchange> {
    const request = { timeoutMs: this.limits.callMs, ...fields };
    if (json === undefined) return this.#exchange(node, 'clients', request);
    const headers = { 'content-type': 'application/json', ...fields.headers };
    return this.#exchange(node, 'clients', { ...request, body: JSON.stringify(json), headers });
  }

  /** Like `send`, but authenticates with the cluster token. */
  async sendWithToken(node: NodeId, request: ApiRequest): Promise<Exchange> {
    const headers = { authorization: `Bearer ${this.cluster.token}`, ...request.headers };
    return this.send(node, { ...request, headers });
  }

  /**
   * Sends a request to the leader, and returns the last exchange. Follows `not-leader` redirects, and retries
   * while there is no leader or the outcome is unknown. A compare-and-set with an unknown outcome is not
   * retried: if the first attempt took effect, the retry would fail. With an adapter, a missing response is
   * retried too, because a store may block a request, or forward it to a leader that is gone.
   */
  async sendToLeader(
    request: ApiRequest,
    send = (node: NodeId) => this.send(node, request),
  ): Promise<Exchange> {
    const until = this.#deadline(this.leaderMs);
    const overdue = this.#deadline(this.limits.callMs);
    let node = this.running.find((name) => name === this.#leader) ?? this.running[0] ?? this.first;
    for (let attempts = 1; ; attempts += 1) {
      const response = await send(node);
      const type = problemTypeOf(response);
      const isLost =
        isMaybe(response) || (!this.guarantees.keepsTimeLimits && responseOf(response) === undefined);
      const mayTryAgain =
        type === 'not-leader' ||
        type === 'no-leader' ||
        (isLost && !(request.method === 'POST' && request.path.startsWith('/registers/')));
      if (!mayTryAgain) {
        this.#leader = node;
        return response;
      }
      this.#requireNoExit();
      if (this.cluster.clock.nowNs() > until) return response;
      // A new leader that appends no no-op entry can serve reads only after a write.
      if (
        !this.guarantees.readsFromAnyMajority &&
        request.method === 'GET' &&
        this.cluster.clock.nowNs() > overdue
      )
        await this.send(node, write(this.freshKey(), 'one'));
      node = this.#nodeNamedBy(response) ?? (await this.#reportedLeader()) ?? this.#after(node);
      const isRedirect = type === 'not-leader' && this.guarantees.forwardsOrRedirects;
      // Without a pause, nodes that name each other would get thousands of requests.
      if (attempts > this.names.length || node === response.node || !isRedirect)
        await this.cluster.clock.sleep(pollMs);
    }
  }

  /** Sends a request to the leader, checks the response, and returns the exchange. */
  async expect(
    request: ApiRequest,
    expected: ResponseExpectation,
    earlier: readonly Exchange[] = [],
  ): Promise<Exchange> {
    const response = await this.awaitExpected(request, expected);
    expected(response, earlier);
    return response;
  }

  /** Like `sendToLeader`, but repeats a local read that misses the expectation, because the node may be behind. */
  awaitExpected(request: ApiRequest, expected: ResponseExpectation): Promise<Exchange> {
    const isLocalRead =
      this.guarantees.localReads !== 'none' &&
      request.method === 'GET' &&
      request.path.startsWith('/registers/');
    return isLocalRead ? settledLocalRead(this, request, expected) : this.sendToLeader(request);
  }

  /** Sends `GET /status`, and records the response for the check that terms and indexes never decrease. */
  async status(node: NodeId): Promise<Exchange> {
    const timeoutMs = this.limits.callMs;
    const response = await this.#exchange(node, 'observer', { method: 'GET', path: '/status', timeoutMs });
    this.records.addStatus(node, response);
    return response;
  }

  statuses(nodes = this.running): Promise<readonly Exchange[]> {
    return Promise.all(nodes.map((node) => this.status(node)));
  }

  /** Returns the given nodes that do not respond to `GET /status`. */
  async unresponsive(nodes = this.running): Promise<readonly NodeId[]> {
    return (await this.statuses(nodes))
      .filter(({ outcome }) => outcome.kind === 'none')
      .map(({ node }) => node);
  }

  /**
   * Waits until the same node reports that it is the leader in two consecutive polls. Throws `SkipError`
   * after `leaderMs`. If a store reports no leader, returns a node that accepts a write, which is only a guess.
   */
  async leader(): Promise<NodeId> {
    const leader = await this.eventually(this.leaderMs, async () => {
      const reportedLeader = await this.#reportedLeader();
      if (reportedLeader === undefined && (await this.lacksRoles())) return this.writableNode();
      return reportedLeader === (await this.#reportedLeader()) ? reportedLeader : undefined;
    });
    if (leader === undefined) {
      throw new SkipError(
        'earlier-failure',
        `no node was the leader in two consecutive polls within ${this.leaderMs} ms`,
      );
    }
    this.#leader = leader;
    return leader;
  }

  /** Whether the nodes report no roles, and need not. */
  async lacksRoles(): Promise<boolean> {
    return (
      !this.guarantees.reportsExactStatus &&
      (await this.statuses()).every((status) => jsonObjectOf(status)?.role === undefined)
    );
  }

  /** Waits until a node accepts a write, and returns that node. Returns undefined after `leaderMs`. */
  async writableNode(): Promise<NodeId | undefined> {
    const response = await this.sendToLeader(write(this.freshKey(), 'one'));
    return responseOf(response)?.status === 200 ? response.node : undefined;
  }

  /** Waits for a leader, and returns the other nodes. Without roles, any node may be a follower. */
  async followers(): Promise<readonly NodeId[]> {
    const leader = await this.leader();
    return [...this.othersThan(leader), ...((await this.lacksRoles()) ? [leader] : [])];
  }

  async follower(): Promise<NodeId> {
    const [follower] = await this.followers();
    if (follower === undefined) throw new SkipError('machine', 'the cluster has only one node');
    return follower;
  }

  /**
   * Polls until the result is neither false nor undefined, and returns it. Returns undefined after `limitMs`.
   */
  async eventually<T>(limitMs: number, poll: () => Promise<T | false | undefined>): Promise<T | undefined> {
    const until = this.#deadline(limitMs);
    for (;;) {
      // The poll itself may be waiting for an exit, so it gets to see a new one.
      const exit = this.records.newExit;
      const result = await poll();
      if (result !== undefined && result !== false) return result;
      if (exit !== undefined) this.#requireNoExit();
      if (this.cluster.clock.nowNs() > until) return undefined;
      await this.cluster.clock.sleep(pollMs, this.#signal);
    }
  }

  /** Starts all nodes in parallel, and records the outcomes in `starts`. */
  async startAll(): Promise<void> {
    await Promise.all(this.names.map(async (node) => this.starts.set(node, await this.#start(node))));
  }

  /**
   * Restarts those of the given nodes that are down, with their existing data. Throws `Mismatch` if a node
   * fails to start.
   */
  async restart(nodes: readonly NodeId[]): Promise<void> {
    const down = this.down.filter((node) => nodes.includes(node));
    this.#note('restarts', down);
    await Promise.all(
      down.map(async (node) => {
        this.records.newIncarnation(node);
        const start = await this.#start(node);
        if (start === 'up') return;
        throw new Mismatch(`${node} to restart with its existing data and ports`, start.message, [], {
          output: start.output,
          summary: describeStartCrash(start),
          hint: 'A node must be able to start from the files in its data directory, even if SIGKILL interrupted its last write.',
        });
      }),
    );
  }

  /** Terminates nodes: `kill` sends SIGKILL, and `stop` sends SIGTERM, followed by SIGKILL after 5 s. */
  async end(nodes: readonly NodeId[], how: 'kill' | 'stop'): Promise<void> {
    this.#note(how === 'kill' ? 'kills' : 'shuts down', nodes);
    await Promise.all(
      nodes.map(async (node) => {
        await this.cluster[how](node);
        this.#running.delete(node);
      }),
    );
  }

  #note(verb: string, nodes: readonly NodeId[]): void {
    if (nodes.length > 0) this.faults = [...this.faults, `${verb} ${nodes.join(', ')}`];
  }

  async #start(node: NodeId): Promise<StartOutcome> {
    this.#signal?.throwIfAborted();
    try {
      await this.cluster.start(node);
      this.#running.add(node);
      return 'up';
    } catch (error) {
      if (error instanceof NodeStartError) return error;
      throw error;
    }
  }

  async #exchange(node: NodeId, via: AccessPath, request: EndpointRequest): Promise<Exchange> {
    this.#signal?.throwIfAborted();
    const send = this.guarantees.usesLabProtocols ? exchange : exchangeWithStore;
    const { faults } = this;
    const sent = await send(node, this.cluster.endpoint(node, via), request);
    const response = faults.length === 0 ? sent : { ...sent, faults };
    this.records.addExchange(response);
    return response;
  }

  /** An exit has decided the check, so nothing is worth waiting for. */
  #requireNoExit(): void {
    const exit = this.records.newExit;
    if (exit !== undefined) throw new SkipError('earlier-failure', `${exit.node} has exited`);
  }

  #deadline(limitMs: number): number {
    return this.cluster.clock.nowNs() + limitMs * 1e6;
  }

  async #reportedLeader(): Promise<NodeId | undefined> {
    const claims = (await this.statuses()).flatMap((response) => {
      const { role, term = this.guarantees.reportsExactStatus ? undefined : 0 } =
        jsonObjectOf(response) ?? {};
      return role === 'leader' && typeof term === 'number' ? [{ node: response.node, term }] : [];
    });
    return claims.sort((a, b) => b.term - a.term)[0]?.node;
  }

  #nodeNamedBy(refusal: Exchange): NodeId | undefined {
    const leader = jsonObjectOf(refusal)?.leader;
    return this.running.find((node) => node === leader && node !== refusal.node);
  }

  #after(node: NodeId): NodeId {
    const { running } = this;
    return running[(running.indexOf(node) + 1) % running.length] ?? this.first;
  }
}
