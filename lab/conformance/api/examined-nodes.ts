/** The nodes under examination: they can be asked, stopped and started, with a limit on every wait. */
import { NodeStartError, type Cluster, type Entrance } from '../../cluster/cluster.ts';
import type { EndpointRequest } from '../../cluster/adapters/endpoint.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Ask } from './asks.ts';
import { exchange, jsonObjectOf, type Exchange } from './exchange.ts';
import { problemTypeOf, type Expectation } from './expectations.ts';
import type { DoctorLimits } from './limits.ts';
import { Mismatch, NotTriedError } from './mismatch.ts';
import { Records } from './records.ts';

/** Between two looks at something that is waited for. */
const pollMs = 50;

export type StartOutcome = 'up' | NodeStartError;

export class ExaminedNodes {
  readonly cluster: Cluster;
  readonly limits: DoctorLimits;
  readonly names: readonly NodeId[];
  /** How long to wait for a leader. */
  leaderMs: number;
  /** Observations of the whole examination. */
  readonly records = new Records();
  /** How the first start of each node ended. */
  readonly starts = new Map<NodeId, StartOutcome>();
  readonly #running = new Set<NodeId>();
  #leader: NodeId | undefined;
  #keysUsed = 0;

  constructor(cluster: Cluster, limits: DoctorLimits) {
    this.cluster = cluster;
    this.limits = limits;
    this.names = cluster.nodes;
    this.leaderMs = limits.leaderMs;
    cluster.onExit((exit) => {
      this.#running.delete(exit.node);
      this.records.exits.push(exit);
    });
  }

  /** A key that no check has used. */
  freshKey(): string {
    this.#keysUsed += 1;
    return `doctor-${this.#keysUsed}`;
  }

  get first(): NodeId {
    const [first] = this.names;
    if (first === undefined) throw new NotTriedError('lab', 'the cluster has no nodes');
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

  /** One request to one node. */
  ask(node: NodeId, { json, ...ask }: Ask): Promise<Exchange> {
    const request = { timeoutMs: this.limits.callMs, ...ask };
    if (json === undefined) return this.#send(node, 'clients', request);
    const headers = { 'content-type': 'application/json', ...ask.headers };
    return this.#send(node, 'clients', { ...request, body: JSON.stringify(json), headers });
  }

  /** The same with the cluster token. */
  async askWithToken(node: NodeId, ask: Ask): Promise<Exchange> {
    const headers = { authorization: `Bearer ${this.cluster.token}`, ...ask.headers };
    return this.ask(node, { ...ask, headers });
  }

  /**
   * Asks the leader, as the lab's clients do: follows the name in a refusal, and asks again while no node
   * leads. Tries again after an unknown outcome too, except for a compare-and-set, which may not match its
   * own effect. Returns the last exchange.
   */
  async askLeader(ask: Ask, send = (node: NodeId) => this.ask(node, ask)): Promise<Exchange> {
    const until = this.#deadline(this.leaderMs);
    let node = this.running.find((one) => one === this.#leader) ?? this.running[0] ?? this.first;
    for (;;) {
      const answer = await send(node);
      const type = problemTypeOf(answer);
      const mayTryAgain =
        type === 'not-leader' ||
        type === 'no-leader' ||
        (type === 'maybe' && !(ask.method === 'POST' && ask.path.startsWith('/registers/')));
      if (!mayTryAgain) {
        this.#leader = node;
        return answer;
      }
      if (this.cluster.clock.nowNs() > until) return answer;
      node = this.#nodeNamedBy(answer) ?? (await this.#claimant()) ?? this.#after(node);
      if (node === answer.node || type !== 'not-leader') await this.cluster.clock.sleep(pollMs);
    }
  }

  /** Asks the leader, and checks the answer. Returns the exchange. */
  async expect(ask: Ask, expected: Expectation, earlier: readonly Exchange[] = []): Promise<Exchange> {
    const answer = await this.askLeader(ask);
    expected(answer, earlier);
    return answer;
  }

  /** `GET /status`, remembered: a term or an index must not go back during the whole examination. */
  async status(node: NodeId): Promise<Exchange> {
    const timeoutMs = this.limits.callMs;
    const answer = await this.#send(node, 'observer', { method: 'GET', path: '/status', timeoutMs });
    this.records.addStatus(node, answer);
    return answer;
  }

  statuses(nodes = this.running): Promise<readonly Exchange[]> {
    return Promise.all(nodes.map((node) => this.status(node)));
  }

  /** The nodes among these that do not answer `GET /status`. */
  async silent(nodes = this.running): Promise<readonly NodeId[]> {
    return (await this.statuses(nodes))
      .filter(({ outcome }) => outcome.kind === 'none')
      .map(({ node }) => node);
  }

  /**
   * The node that claims to lead in two consecutive answers. Throws `NotTriedError` after `leaderMs` without
   * one.
   */
  async leader(): Promise<NodeId> {
    const leader = await this.eventually(this.leaderMs, async () => {
      const claimant = await this.#claimant();
      return claimant === (await this.#claimant()) ? claimant : undefined;
    });
    if (leader === undefined) {
      throw new NotTriedError(
        'earlier-failure',
        `no node led in two consecutive answers within ${this.leaderMs} ms`,
      );
    }
    this.#leader = leader;
    return leader;
  }

  /** The nodes that do not lead, while one does. */
  async followers(): Promise<readonly NodeId[]> {
    return this.othersThan(await this.leader());
  }

  async follower(): Promise<NodeId> {
    const [follower] = await this.followers();
    if (follower === undefined) throw new NotTriedError('impossible', 'the cluster has one node only');
    return follower;
  }

  /** Looks until there is something to see, or something holds, for at most `limitMs`. */
  async eventually<T>(limitMs: number, look: () => Promise<T | false | undefined>): Promise<T | undefined> {
    const until = this.#deadline(limitMs);
    for (;;) {
      const answer = await look();
      if (answer !== undefined && answer !== false) return answer;
      if (this.cluster.clock.nowNs() > until) return undefined;
      await this.cluster.clock.sleep(pollMs);
    }
  }

  /** The first start, of all nodes at once. Its outcomes are kept for the checks to judge. */
  async startAll(): Promise<void> {
    await Promise.all(this.names.map(async (node) => this.starts.set(node, await this.#start(node))));
  }

  /**
   * Starts those of the nodes that are down, on their own disks. A node that does not come up is a
   * `Mismatch`.
   */
  async restart(nodes: readonly NodeId[]): Promise<void> {
    await Promise.all(
      this.down
        .filter((node) => nodes.includes(node))
        .map(async (node) => {
          this.records.newIncarnation(node);
          const start = await this.#start(node);
          if (start === 'up') return;
          throw new Mismatch(`${node} to start again on its own disk and ports`, start.message, [], {
            output: start.output,
            hint: 'A node must start on the files that it left in RAFT_DATA, even if SIGKILL broke off its last write. Its output is below.',
          });
        }),
    );
  }

  /** Ends nodes by SIGKILL, or by SIGTERM (and SIGKILL 5 s later). */
  async end(nodes: readonly NodeId[], how: 'kill' | 'stop'): Promise<void> {
    await Promise.all(
      nodes.map(async (node) => {
        await this.cluster[how](node);
        this.#running.delete(node);
      }),
    );
  }

  async #start(node: NodeId): Promise<StartOutcome> {
    try {
      await this.cluster.start(node);
      this.#running.add(node);
      return 'up';
    } catch (error) {
      if (error instanceof NodeStartError) return error;
      throw error;
    }
  }

  async #send(node: NodeId, entrance: Entrance, request: EndpointRequest): Promise<Exchange> {
    const answer = await exchange(node, this.cluster.endpoint(node, entrance), request);
    this.records.addExchange(answer);
    return answer;
  }

  #deadline(limitMs: number): number {
    return this.cluster.clock.nowNs() + limitMs * 1e6;
  }

  async #claimant(): Promise<NodeId | undefined> {
    const claims = (await this.statuses()).flatMap((answer) => {
      const { role, term } = jsonObjectOf(answer) ?? {};
      return role === 'leader' && typeof term === 'number' ? [{ node: answer.node, term }] : [];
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
