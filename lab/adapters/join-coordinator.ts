/**
 * Membership changes for systems such as etcd. In these systems, a node must be added to the cluster before
 * it starts, and exits when it is removed. The lab normally starts a node first and adds it afterwards, so
 * this module defers the start until the node has been added. A removed node stays down until it is added
 * again, and then starts with an empty disk.
 */
import { clearTimeout, setTimeout } from 'node:timers';
import { isSameMembership } from '../formats/history/configurations.ts';
import type { Membership, MembershipResponse, Status, NodeId } from '../formats/history/history.ts';
import { retry } from '../support/retry.ts';
import type { NodeHandle, FullMembers, Members, AdapterStatus, LaunchSettings } from './adapter.ts';
import type { Endpoint } from './endpoint.ts';
import { Refusal } from './refusal.ts';

/** The cluster operations on node processes and disks that `JoinCoordinator` needs. */
export interface ProcessControl {
  /** Each node's advertised address. */
  readonly names: ReadonlyMap<NodeId, string>;
  start(node: NodeId): Promise<void>;
  /** Empties the disk of a node that is down. */
  wipe(node: NodeId): Promise<void>;
  /** Marks the node's next exit as expected, so that it is not reported as a crash. */
  expectExit(node: NodeId): void;
  kill(node: NodeId): Promise<void>;
  /** Whether a leader has contacted the new node. False if the node does not respond in time. */
  isReached(node: NodeId, withinMs: number): Promise<boolean>;
}

const retryIntervalMs = 50;
const startRetryLimitMs = 5_000;

export class JoinCoordinator {
  readonly #members: FullMembers;
  readonly #control: ProcessControl;
  /**
   * Every configuration that the lab has requested, oldest first. The "configuration index" in this class is
   * an index into this array, not a log index.
   */
  readonly #configurations: Membership[];
  /** The highest configuration index that each node has reached. */
  readonly #configIndexes = new Map<NodeId, number>();
  /**
   * For each configuration index, the lowest applied index that is known to imply that configuration. For
   * example, suppose that one node had configuration 2 at applied index 10. Then every node that has applied
   * 10 entries has reached configuration 2.
   */
  readonly #appliedAt: number[] = [];
  /**
   * Each node's configuration index at its last status poll. The entry is deleted when the node goes down.
   */
  readonly #lastPolledIndexes = new Map<NodeId, number>();
  /** How many times each node has joined the running cluster. */
  readonly #joinCounts = new Map<NodeId, number>();
  /**
   * The nodes that the lab wants to be running, including nodes whose start is deferred until they are added.
   */
  readonly #wanted = new Set<NodeId>();
  /** The nodes that were added but have not been started since. */
  readonly #unstarted = new Set<NodeId>();
  /** The first starts that are in progress. They can outlast the change that began them. */
  readonly #firstStarts = new Map<NodeId, Promise<void>>();
  /** The nodes that were not started because they seemed to be outside. Their removal may have been lost. */
  readonly #deferred = new Set<NodeId>();
  /** The nodes whose removal was requested, but not confirmed. */
  readonly #leaving = new Set<NodeId>();
  #isChanging = false;

  constructor(members: Members, first: readonly NodeId[], control: ProcessControl) {
    this.#members = members as FullMembers;
    this.#control = control;
    this.#configurations = [{ voters: first.toSorted(), learners: [] }];
  }

  async start(node: NodeId): Promise<void> {
    this.#wanted.add(node);
    if (this.#firstStarts.has(node)) return;
    if (this.isOutside(node)) this.#deferred.add(node);
    else await this.#control.start(node);
  }

  /**
   * Forgets all changes. Call it when the disks are wiped, so that the nodes restart with the initial
   * configuration.
   */
  reset(): void {
    this.#configurations.length = 1;
    this.#appliedAt.length = 0;
    for (const record of [
      this.#configIndexes,
      this.#lastPolledIndexes,
      this.#joinCounts,
      this.#unstarted,
      this.#deferred,
      this.#leaving,
    ])
      record.clear();
  }

  onNodeDown(node: NodeId): void {
    this.#wanted.delete(node);
    this.#deferred.delete(node);
    this.#lastPolledIndexes.delete(node);
  }

  /**
   * Whether the node is outside the cluster. A request to add a node may be lost. So a new node counts as
   * outside until it appears in another node's member list.
   */
  isOutside(node: NodeId): boolean {
    return this.#unstarted.has(node) || !isIn(this.#latest, node);
  }

  /** Whether a node that counts as outside may still be a member, because its removal may have been lost. */
  mayRemain(node: NodeId): boolean {
    return !this.#isChanging && this.#leaving.has(node) && !this.#unstarted.has(node);
  }

  timesJoined(node: NodeId): number {
    return this.#joinCounts.get(node) ?? 0;
  }

  /** Returns the membership settings with which to start the node. */
  launchMembershipOf(node: NodeId): Pick<LaunchSettings, 'members' | 'joins'> {
    const { voters, learners } = this.#latest;
    return { members: [...voters, ...learners], joins: this.timesJoined(node) > 0 };
  }

  async configuration(node: NodeHandle, own?: Promise<AdapterStatus>): Promise<MembershipResponse> {
    const memberList = await this.#members.list(node);
    for (const id of this.#unstarted) if (isIn(memberList, id)) this.#beginFirstStart(id);
    const applied = (await own)?.appliedIndex;
    const least = applied === undefined ? 0 : this.#reachedWith(node.id, applied);
    return { ...memberList, index: this.#configIndexOf(node.id, memberList, least), joint: null };
  }

  /**
   * Returns the membership fields for the node's status. If the node cannot list its members, returns its
   * last known configuration.
   */
  async membership(node: NodeHandle, own: Promise<AdapterStatus>): Promise<Partial<Status>> {
    if (this.isOutside(node.id) && (await own).role !== 'leader')
      return { voters: [], learners: [], configIndex: 0 };
    const { index, voters, learners } = await this.configuration(node, own).catch(() =>
      this.#lastOf(node.id),
    );
    return { voters, learners, configIndex: index };
  }

  /**
   * Changes the configuration to `to`. Refuses while another change is in progress, which happens if a client
   * times out and retries before its first request has finished.
   */
  async change(node: NodeHandle, to: Membership): Promise<MembershipResponse> {
    if (this.#isChanging)
      throw new Refusal('change-in-progress', 'The previous membership change is still in progress.');
    this.#isChanging = true;
    try {
      return await this.#changeInSteps(node, to);
    } finally {
      this.#isChanging = false;
    }
  }

  /** Reaches the configuration `to` by removing, adding and promoting one node at a time. */
  async #changeInSteps(node: NodeHandle, to: Membership): Promise<MembershipResponse> {
    const now = await this.#members.list(node);
    // Start from the configuration that the node reports. An earlier change whose outcome is unknown may not
    // have taken effect.
    this.#append(now);
    const isDemoted = (id: NodeId): boolean => now.voters.includes(id) && !to.voters.includes(id);
    const gone = [...now.voters, ...now.learners].filter((id) => !isIn(to, id) || isDemoted(id));
    const isNew = (id: NodeId): boolean => !isIn(now, id) || gone.includes(id);
    for (const id of gone) {
      const { voters, learners } = this.#latest;
      const next = { voters: without(voters, id), learners: without(learners, id) };
      this.#control.expectExit(id);
      this.#leaving.add(id);
      await this.#step(next, () => this.#members.remove(node, id));
      this.#leaving.delete(id);
      this.#unstarted.delete(id);
      await this.#control.kill(id);
    }
    // A system may allow only one learner at a time, so promote each new node before adding the next.
    for (const id of [...to.voters, ...to.learners].toSorted((a, b) => +isNew(a) - +isNew(b))) {
      if (isNew(id)) await this.#add(node, id);
      // Start the node if it is waiting to start. It was added either just now, or by an earlier request whose
      // response was lost.
      this.#beginFirstStart(id);
      const starting = this.#firstStarts.get(id) ?? this.#startIfDeferred(id);
      await untilStarted(id, starting, node.leftMs);
      if (to.voters.includes(id) && !now.voters.includes(id)) await this.#promote(node, id);
    }
    // Return the requested configuration, not this node's member list: the node may not have applied the
    // change yet.
    return { ...this.#latest, index: this.#configurations.length - 1, joint: null };
  }

  async #add(node: NodeHandle, newNode: NodeId): Promise<void> {
    const { voters, learners } = this.#latest;
    const next = { voters, learners: [...learners, newNode].toSorted() };
    this.#unstarted.add(newNode);
    this.#joinCounts.set(newNode, this.timesJoined(newNode) + 1);
    await this.#step(next, () => this.#members.add(node, newNode, this.#control.names.get(newNode) ?? ''));
  }

  async #startIfDeferred(member: NodeId): Promise<void> {
    if (!this.isOutside(member) && this.#deferred.delete(member)) await this.#control.start(member);
  }

  /** Starts a node that was added and waits for its start. If that fails, the node waits for the next call. */
  #beginFirstStart(id: NodeId): void {
    if (!this.#wanted.has(id) || !isIn(this.#latest, id) || this.#firstStarts.has(id)) return;
    if (!this.#unstarted.delete(id)) return;
    this.#deferred.delete(id);
    this.#configIndexes.set(id, this.#configurations.length - 1);
    const starting = this.#startNewNode(id).finally(() => this.#firstStarts.delete(id));
    starting.catch(() => this.#unstarted.add(id));
    this.#firstStarts.set(id, starting);
  }

  /**
   * Starts a new node, and starts it again if it exits. A new node exits if it contacts a member that has not
   * yet learned of the addition. Gives up if the new node has been killed or removed in the meantime.
   */
  async #startNewNode(newNode: NodeId): Promise<void> {
    const untilMs = performance.now() + startRetryLimitMs;
    const joins = this.timesJoined(newNode);
    const isDue = (): boolean =>
      this.#wanted.has(newNode) && isIn(this.#latest, newNode) && this.timesJoined(newNode) === joins;
    const start = async (): Promise<void> => {
      await this.#control.wipe(newNode);
      if (!isDue()) throw new Error(`${newNode} was killed or removed before its start.`);
      await this.#control.start(newNode);
    };
    // The node is still running if its removal got no response.
    await this.#control.kill(newNode);
    await retry(start, () => isDue() && performance.now() < untilMs, retryIntervalMs);
  }

  /**
   * Waits until a leader has contacted the learner, then promotes the learner. Some Raft libraries do not
   * check that a learner is ready, and expect the operator to wait. The lab is the operator here. If it
   * promoted too early, it would blame the system for the consequences.
   */
  async #promote(node: NodeHandle, learner: NodeId): Promise<void> {
    const { voters, learners } = this.#latest;
    const next = { voters: [...voters, learner].toSorted(), learners: without(learners, learner) };
    const promoteIfReady = async (): Promise<void> => {
      if (!(await this.#control.isReached(learner, node.leftMs)))
        throw new Refusal('change-in-progress', `No leader has contacted ${learner} yet.`);
      await this.#members.promote(node, learner);
    };
    const mayRepeat = (error: unknown): boolean => error instanceof Refusal && node.leftMs > retryIntervalMs;
    await this.#step(next, () => retry(promoteIfReady, mayRepeat, retryIntervalMs));
  }

  get #latest(): Membership {
    return this.#configurations.at(-1) ?? { voters: [], learners: [] };
  }

  #append(next: Membership): void {
    if (!isSameMembership(next, this.#latest)) this.#configurations.push(next);
  }

  /**
   * Runs `act`, which requests the configuration `next`. `next` is recorded first, because the request may
   * take effect at any time. If the request is refused, the previous configuration becomes the latest again.
   */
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

  /**
   * Returns a lower bound on the node's configuration index, derived from its `appliedIndex`.
   *
   * Also updates `#appliedAt`. The node reported some configuration in its previous poll, and has applied
   * `appliedIndex` entries by now. That number of entries is therefore enough to reach the configuration.
   */
  #reachedWith(node: NodeId, appliedIndex: number): number {
    const before = this.#lastPolledIndexes.get(node);
    if (before !== undefined)
      this.#appliedAt[before] = Math.min(this.#appliedAt[before] ?? Infinity, appliedIndex);
    return this.#appliedAt.findLastIndex((least) => least <= appliedIndex);
  }

  /**
   * Returns the index of the configuration that has these `members`. Several configurations can match, for
   * example if a node was added and then removed again. Nodes pass through the configurations in order, so
   * the earliest match is chosen, preferably one at or after `least`.
   * @param least a lower bound on the node's configuration index, from `#reachedWith`
   */
  #configIndexOf(node: NodeId, members: Membership, least: number): number {
    const from = this.#configIndexes.get(node) ?? 0;
    const alike = this.#configurations.flatMap((id, at) =>
      at >= from && isSameMembership(id, members) ? [at] : [],
    );
    const configIndex = alike.find((at) => at >= least) ?? alike[0] ?? from;
    this.#configIndexes.set(node, configIndex);
    this.#lastPolledIndexes.set(node, configIndex);
    return configIndex;
  }

  #lastOf(node: NodeId): MembershipResponse {
    const index = this.#configIndexes.get(node) ?? 0;
    return { ...(this.#configurations[index] ?? this.#latest), index, joint: null };
  }
}

/**
 * Whether a leader has contacted the node: its status names a leader or has an applied index above 0. The
 * second condition is for etcd learners, whose status names no leader.
 */
export async function hasLeaderContact(newNode: Endpoint, timeoutMs: number): Promise<boolean> {
  const response = await newNode.send({ method: 'GET', path: '/status', timeoutMs }).catch(() => undefined);
  if (response?.status !== 200) return false;
  const { leader, appliedIndex = 0 } = JSON.parse(response.body) as Status;
  return leader !== null || appliedIndex > 0;
}

/**
 * Rejects when the request's time is up. A node that cannot reach its peers may take far longer to start, and no
 * other change is accepted during this wait, not even the removal of that node.
 */
async function untilStarted(node: NodeId, starting: Promise<void>, withinMs: number): Promise<void> {
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => late.reject(new Error(`${node} has not started yet.`)), withinMs);
  await Promise.race([starting, late.promise]).finally(() => clearTimeout(timer));
}

function isIn({ voters, learners }: Membership, node: NodeId): boolean {
  return voters.includes(node) || learners.includes(node);
}

function without(nodes: readonly NodeId[], id: NodeId): NodeId[] {
  return nodes.filter((node) => node !== id);
}
