/**
 * Changes of the configuration in systems that add a node before it starts, and end one that is removed. The
 * lab starts a newcomer first, and then asks for it: the newcomer waits here until it is added. A removed one
 * waits here, too, and comes back with an empty disk.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isSameMembership } from '../../formats/history/configurations.ts';
import type { Membership, MembershipResponse, Status, NodeId } from '../../formats/history/history.ts';
import { retry } from '../../support/retry.ts';
import type { NodeHandle, Members, OwnStatus, LaunchSettings } from './adapter.ts';
import type { Endpoint } from './endpoint.ts';
import { Refusal } from './refusal.ts';

/** The cluster's control over processes and disks. */
export interface ProcessControl {
  /** By node, the address at which the others reach it. */
  readonly names: ReadonlyMap<NodeId, string>;
  start(node: NodeId): Promise<void>;
  /** Empties the disk of a node that is down. */
  wipe(node: NodeId): Promise<void>;
  /** From now on it is no failure if this node ends. */
  expectEnd(node: NodeId): void;
  end(node: NodeId): Promise<void>;
  /** Whether a newcomer has heard from a leader. False if it does not tell in time. */
  isReached(node: NodeId, withinMs: number): Promise<boolean>;
}

const againEveryMs = 50;
const startsForMs = 5_000;

export class Joins {
  readonly #members: Members;
  readonly #control: ProcessControl;
  /** Every configuration that was asked for, in turn. The place of one is its index for the lab. */
  readonly #configurations: Membership[];
  /** How far each node has come in these. */
  readonly #places = new Map<NodeId, number>();
  /** By place, the least that a node had applied there. Every node that has applied as much has reached it. */
  readonly #appliedAt: number[] = [];
  /** The place of each node that has run since it was last asked. */
  readonly #latestPlaces = new Map<NodeId, number>();
  /** How often each node came to a cluster that ran already. */
  readonly #joinCounts = new Map<NodeId, number>();
  /** Nodes that run, as far as the lab is concerned. */
  readonly #wanted = new Set<NodeId>();
  /** Nodes that were added, and have not started since. */
  readonly #unstarted = new Set<NodeId>();
  #isChanging = false;

  constructor(members: Members, first: readonly NodeId[], control: ProcessControl) {
    this.#members = members;
    this.#control = control;
    this.#configurations = [{ voters: first.toSorted(), learners: [] }];
  }

  async start(node: NodeId): Promise<void> {
    this.#wanted.add(node);
    if (!this.isOutside(node)) await this.#control.start(node);
  }

  /** Forgets all changes: the nodes have empty disks, and begin a cluster of the first members. */
  beginAnew(): void {
    this.#configurations.length = 1;
    this.#appliedAt.length = 0;
    for (const record of [this.#places, this.#latestPlaces, this.#joinCounts, this.#unstarted])
      record.clear();
  }

  goesDown(node: NodeId): void {
    this.#wanted.delete(node);
    this.#latestPlaces.delete(node);
  }

  /** One that was to be added is outside until a member lists it: nobody may have heard of it. */
  isOutside(node: NodeId): boolean {
    return this.#unstarted.has(node) || !isIn(this.#latest, node);
  }

  timesJoined(node: NodeId): number {
    return this.#joinCounts.get(node) ?? 0;
  }

  /** The configuration for the node's start. */
  seatOf(node: NodeId): Pick<LaunchSettings, 'members' | 'joins'> {
    const { voters, learners } = this.#latest;
    return { members: [...voters, ...learners], joins: this.timesJoined(node) > 0 };
  }

  async configuration(node: NodeHandle, own?: Promise<OwnStatus>): Promise<MembershipResponse> {
    const memberList = await this.#members.list(node);
    for (const one of this.#unstarted)
      if (isIn(memberList, one) && this.#wanted.has(one))
        void this.#startNewcomer(one).catch(() => this.#unstarted.add(one));
    const applied = (await own)?.appliedIndex;
    const least = applied === undefined ? 0 : this.#reachedWith(node.id, applied);
    return { ...memberList, index: this.#placeOf(node.id, memberList, least), joint: null };
  }

  /** The same as a part of the node's status; nothing while it cannot say. */
  async standing(node: NodeHandle, own: Promise<OwnStatus>): Promise<Partial<Status>> {
    if (this.isOutside(node.id)) return { voters: [], learners: [], configIndex: 0 };
    const { index, voters, learners } = await this.configuration(node, own).catch(() =>
      this.#lastOf(node.id),
    );
    return { voters, learners, configIndex: index };
  }

  /** Makes one change at a time. A client that got no answer asks again while the first request is still at work. */
  async change(node: NodeHandle, to: Membership): Promise<MembershipResponse> {
    if (this.#isChanging)
      throw new Refusal('change-in-progress', 'The change before this one has not ended yet.');
    this.#isChanging = true;
    try {
      return await this.#changeInSteps(node, to);
    } finally {
      this.#isChanging = false;
    }
  }

  /** One voter or learner more or less, in the steps that the system knows. */
  async #changeInSteps(node: NodeHandle, to: Membership): Promise<MembershipResponse> {
    const now = await this.#members.list(node);
    // A request of unknown outcome may not have come about.
    this.#append(now);
    const isDemoted = (one: NodeId): boolean => now.voters.includes(one) && !to.voters.includes(one);
    const gone = [...now.voters, ...now.learners].filter((one) => !isIn(to, one) || isDemoted(one));
    const isNew = (one: NodeId): boolean => !isIn(now, one) || gone.includes(one);
    for (const one of gone) {
      const { voters, learners } = this.#latest;
      const next = { voters: without(voters, one), learners: without(learners, one) };
      this.#control.expectEnd(one);
      this.#unstarted.delete(one);
      await this.#step(next, () => this.#members.remove(node, one));
      await this.#control.end(one);
    }
    // A system may allow one learner at a time, so each newcomer votes before the next one comes.
    for (const one of [...to.voters, ...to.learners].toSorted((a, b) => +isNew(a) - +isNew(b))) {
      if (isNew(one)) await this.#add(node, one);
      // An earlier request may have added it without an answer.
      if (this.#unstarted.has(one) && this.#wanted.has(one)) await this.#startNewcomer(one);
      if (to.voters.includes(one) && !now.voters.includes(one)) await this.#promote(node, one);
    }
    // The node that was asked may hear of it later than others.
    return { ...this.#latest, index: this.#configurations.length - 1, joint: null };
  }

  async #add(node: NodeHandle, newcomer: NodeId): Promise<void> {
    const { voters, learners } = this.#latest;
    const next = { voters, learners: [...learners, newcomer].toSorted() };
    this.#unstarted.add(newcomer);
    this.#joinCounts.set(newcomer, this.timesJoined(newcomer) + 1);
    await this.#step(next, () => this.#members.add(node, newcomer, this.#control.names.get(newcomer) ?? ''));
  }

  /**
   * Tries again if it ends: it may have asked a member that has not heard of it yet. One that is removed
   * meanwhile would end for want of its own name among the members.
   */
  async #startNewcomer(newcomer: NodeId): Promise<void> {
    this.#unstarted.delete(newcomer);
    this.#places.set(newcomer, this.#configurations.length - 1);
    const untilMs = performance.now() + startsForMs;
    for (;;) {
      await this.#control.wipe(newcomer);
      if (!isIn(this.#latest, newcomer)) return;
      try {
        await this.#control.start(newcomer);
        return;
      } catch (error) {
        if (performance.now() > untilMs || !this.#wanted.has(newcomer)) throw error;
        await sleep(againEveryMs);
      }
    }
  }

  /** Some libraries promote whomever their operator names. The lab is that operator, and must not blame them for its haste. */
  async #promote(node: NodeHandle, learner: NodeId): Promise<void> {
    const { voters, learners } = this.#latest;
    const next = { voters: [...voters, learner].toSorted(), learners: without(learners, learner) };
    const promoteIfReady = async (): Promise<void> => {
      if (!(await this.#control.isReached(learner, node.leftMs)))
        throw new Refusal('change-in-progress', `${learner} has not heard from a leader yet.`);
      await this.#members.promote(node, learner);
    };
    const mayRepeat = (error: unknown): boolean => error instanceof Refusal && node.leftMs > againEveryMs;
    await this.#step(next, () => retry(promoteIfReady, mayRepeat, againEveryMs));
  }

  get #latest(): Membership {
    return this.#configurations.at(-1) ?? { voters: [], learners: [] };
  }

  #append(next: Membership): void {
    if (!isSameMembership(next, this.#latest)) this.#configurations.push(next);
  }

  /** The next configuration counts from the moment when it is asked for, unless it is refused. */
  async #step(next: Membership, act: () => Promise<void>): Promise<void> {
    const before = this.#latest;
    this.#append(next);
    try {
      await act();
    } catch (error) {
      if (error instanceof Refusal) this.#append(before);
      throw error;
    }
  }

  /** The place that a node has reached if it has applied this much. It had applied no more where it was before. */
  #reachedWith(node: NodeId, appliedIndex: number): number {
    const before = this.#latestPlaces.get(node);
    if (before !== undefined)
      this.#appliedAt[before] = Math.min(this.#appliedAt[before] ?? Infinity, appliedIndex);
    return this.#appliedAt.findLastIndex((least) => least <= appliedIndex);
  }

  /**
   * A node passes through the configurations in their order. One that was cut off may see the same members as
   * before: then only what it has applied tells that others came and went meanwhile.
   */
  #placeOf(node: NodeId, members: Membership, least: number): number {
    const from = this.#places.get(node) ?? 0;
    const alike = this.#configurations.flatMap((one, at) =>
      at >= from && isSameMembership(one, members) ? [at] : [],
    );
    const place = alike.find((at) => at >= least) ?? alike[0] ?? from;
    this.#places.set(node, place);
    this.#latestPlaces.set(node, place);
    return place;
  }

  #lastOf(node: NodeId): MembershipResponse {
    const index = this.#places.get(node) ?? 0;
    return { ...(this.#configurations[index] ?? this.#latest), index, joint: null };
  }
}

/** A learner of etcd names no leader, and tells what it has applied. */
export async function hasHeardLeader(newcomer: Endpoint, timeoutMs: number): Promise<boolean> {
  const answer = await newcomer.send({ method: 'GET', path: '/status', timeoutMs }).catch(() => undefined);
  if (answer?.status !== 200) return false;
  const { leader, appliedIndex = 0 } = JSON.parse(answer.body) as Status;
  return leader !== null || appliedIndex > 0;
}

function isIn({ voters, learners }: Membership, node: NodeId): boolean {
  return voters.includes(node) || learners.includes(node);
}

function without(nodes: readonly NodeId[], one: NodeId): NodeId[] {
  return nodes.filter((node) => node !== one);
}
