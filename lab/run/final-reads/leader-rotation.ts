import { isQuorum } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Clients } from '../clients.ts';
import type { Operator } from '../operator.ts';
import type { RunContext } from '../run-context.ts';
import { readWithout } from './isolated-reads.ts';
import { ReadBack, writeFinalMarker } from './read-back.ts';

/** An election has a random winner, so the rotation may need several for each voter. */
const electionsPerVoter = 4;
/** The total time for changes of the leader, as a multiple of the plan's limit for recovery. */
const electionTimeFactor = 4;
/** How often the reads through a voter are started while it leads. */
const attemptsMax = 3;
/** The observer's interval: a new leader is not known sooner. */
const pollIntervalMs = 100;

/** Makes each voter the leader in turn. A follower may refuse or forward reads, which would hide its own state. */
export class LeaderRotation {
  /** The voters without which the contended keys have been read. */
  readonly isolated = new Set<NodeId>();
  readonly #context: RunContext;
  readonly #operator: Operator;
  readonly #clients: Clients;
  readonly #voters: readonly NodeId[];
  readonly #transfers = new Map<NodeId, number>();
  readonly #spent = { elections: 0, ns: 0 };
  #isAvailable = true;

  constructor(context: RunContext, operator: Operator, clients: Clients, voters: readonly NodeId[]) {
    this.#context = context;
    this.#operator = operator;
    this.#clients = clients;
    this.#voters = voters;
  }

  /** Returns false if a majority stopped serving reads, so that further rounds would show nothing new. */
  async readThroughEach(keys: readonly string[]): Promise<boolean> {
    const [context, clients] = [this.#context, this.#clients];
    const { observer, signal } = context;
    const marker = await writeFinalMarker(context, clients);
    let left = this.#voters.map((node) => new ReadBack(context, clients, node, keys));
    if (marker === undefined) {
      for (const reads of left) reads.record(false);
      return true;
    }
    for (let attempts = 0; left.length > 0 && attempts < attemptsMax * this.#voters.length; attempts += 1) {
      const leader = await this.#electOneOf(left.map(({ node }) => node));
      const reads = left.find(({ node }) => node === leader);
      if (reads === undefined) break;
      const leads = (): boolean => observer.leader === leader && !signal.aborted;
      for (let tries = 0; tries < attemptsMax && !reads.isDone && leads(); tries += 1)
        await reads.read(marker, leads);
      if (!reads.isDone && !leads()) continue;
      reads.record(observer.hasSeen.leader);
      left = left.filter((other) => other !== reads);
    }
    for (const reads of left) {
      await reads.read(marker, () => !signal.aborted);
      reads.record(false);
    }
    return this.#isAvailable;
  }

  /** Returns the one of the nodes that leads, or undefined if the lab has to give up. */
  async #electOneOf(wanted: readonly NodeId[]): Promise<NodeId | undefined> {
    const { observer, controller, clock, plan, signal } = this.#context;
    const damaged = wanted.filter((node) => controller.damaged.has(node));
    while (!signal.aborted && this.#isAvailable) {
      const beganNs = clock.nowNs();
      await this.#awaitLeader(this.#voters, plan.recoverWithinMs);
      const { leader } = observer;
      // Damaged nodes go first, because an adapter that writes back what it reads would repair them.
      const hasDamaged = leader !== null && damaged.length > 0 && !damaged.includes(leader);
      if (hasDamaged && (await this.#transfer(leader, damaged))) continue;
      if (leader !== null && wanted.includes(leader)) return leader;
      const isSpent =
        this.#spent.elections >= electionsPerVoter * this.#voters.length ||
        this.#spent.ns >= electionTimeFactor * plan.recoverWithinMs * 1e6;
      if (leader === null || isSpent || !wanted.some((node) => controller.isThere(node))) break;
      if (!(await this.#transfer(leader, wanted)) && !(await this.#depose(leader, wanted))) break;
      this.#spent.elections += 1;
      this.#spent.ns += clock.nowNs() - beganNs;
    }
    return undefined;
  }

  /**
   * Requests one transfer to each node, and two to a damaged one, which the run has not given time to catch up.
   * Returns whether it sent a request.
   */
  async #transfer(leader: NodeId, wanted: readonly NodeId[]): Promise<boolean> {
    const { observer, controller, plan } = this.#context;
    const sent = (node: NodeId): number => this.#transfers.get(node) ?? 0;
    const to = wanted.find((node) => sent(node) < (controller.damaged.has(node) ? 2 : 1));
    if (to === undefined || observer.status(leader)?.features.includes('transfer') !== true) return false;
    this.#transfers.set(to, sent(to) + 1);
    await this.#operator.transferLeadership('final-reads', to);
    await this.#awaitLeader(wanted, 2 * plan.electionMs[1]);
    return true;
  }

  /** Isolates the leader, and as many other unwanted voters as a quorum allows. Returns whether that was possible. */
  async #depose(leader: NodeId, wanted: readonly NodeId[]): Promise<boolean> {
    const { guarantees, configurations, plan } = this.#context;
    // A store may keep its data on only some of its nodes, so it loses just one.
    const others = guarantees.readsFromAnyMajority
      ? this.#voters.filter((node) => !wanted.includes(node))
      : [];
    let rest = this.#voters;
    for (const node of [leader, ...others]) {
      const fewer = rest.filter((other) => other !== node);
      if (isQuorum(configurations.possible, (voter) => fewer.includes(voter))) rest = fewer;
    }
    if (rest.includes(leader)) return false;
    const cut = this.#voters.filter((node) => !rest.includes(node));
    for (const node of cut) this.isolated.add(node);
    const elected = (): Promise<void> => this.#awaitLeader(rest, plan.recoverWithinMs);
    this.#isAvailable = await readWithout(cut, rest, this.#context, this.#clients, elected);
    return true;
  }

  async #awaitLeader(among: readonly NodeId[], withinMs: number): Promise<void> {
    const { observer, clock, signal } = this.#context;
    const untilNs = clock.nowNs() + withinMs * 1e6;
    const hasLeader = (): boolean => among.some((node) => node === observer.leader);
    while (!hasLeader() && clock.nowNs() < untilNs && !signal.aborted) {
      // Without roles in the status, only a write shows which node leads.
      if (!observer.hasSeen.leader) await this.#clients.probe(among);
      await this.#context.until(hasLeader, pollIntervalMs);
    }
  }
}
