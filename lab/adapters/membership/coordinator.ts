/**
 * Changes the membership of a store with an adapter, as its operator would.
 *
 * A store's API has no precondition, so a request that timed out may take effect at any time. Such a step is
 * therefore repeated until it is certain, before any other begins. Only then is a removed node stopped or wiped.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ExitExcuse, Membership, MembershipResponse, NodeId } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';
import { retry } from '../../support/retry.ts';
import type { LaunchSettings, Members, NodeHandle } from '../adapter.ts';
import { Refusal } from '../refusal.ts';
import { withinLimit } from '../within-limit.ts';
import { Joiners } from './joiners.ts';
import { ChangeProbes, type HandleOf, type ProbedAdapter } from './probes.ts';
import { memberProcesses, type ProcessControl, type ProcessOf } from './processes.ts';
import {
  addsItself,
  hasLearners,
  isIn,
  isShownBy,
  nextStep,
  requestStep,
  startsFirst,
  type ChangeStep,
} from './steps.ts';

export interface CoordinatedCluster extends ProcessControl {
  readonly nodes: readonly NodeId[];
  readonly voters: readonly NodeId[];
  readonly electionMs: LaunchSettings['electionMs'];
  /** A test case checks the node's own responses, so the steps are then requested but not confirmed. */
  readonly hasFakePeers: boolean;
  readonly handleOf: HandleOf;
  readonly settingsOf: (node: NodeId) => LaunchSettings;
}

interface PendingStep extends ChangeStep {
  state: 'unsent' | 'unknown' | 'acknowledged';
}

/** Keeps immediate refusals from becoming a busy loop, and is short beside an election. */
const pollIntervalMs = 50;
/** A wait ends this long before the request's timeout, so that the response can give the reason. */
const marginMs = 300;
/** A new node may become ready only after it is added, so the request waits no longer than this. */
const readyMs = 5_000;
/** A node that adds itself may try only once. It is restarted if the store has not listed it after this time. */
const selfJoinMs = 25_000;

export class MembershipCoordinator {
  readonly rejoin: NonNullable<Members['rejoin']>;
  readonly #members: Members;
  readonly #cluster: CoordinatedCluster;
  readonly #processOf: ProcessOf;
  readonly #joiners: Joiners;
  readonly #probes: ChangeProbes;
  #certain: Membership;
  #pending: PendingStep | undefined;
  /** Counts the steps. It stands in for the configuration's log index, which stores do not report. */
  #index = 0;
  #leader: NodeId | undefined;
  #isChanging = false;
  readonly #removed = new Set<NodeId>();
  /** The nodes that keep running after their removal. */
  readonly #kept = new Set<NodeId>();

  constructor(adapter: ProbedAdapter, members: Members, cluster: CoordinatedCluster) {
    const { rejoin = 'empty' } = members;
    this.rejoin = rejoin === 'never' && cluster.nodes.length === cluster.voters.length ? 'with-data' : rejoin;
    this.#members = members;
    this.#cluster = cluster;
    this.#processOf = memberProcesses(cluster);
    this.#joiners = new Joiners(members, this.#processOf);
    this.#probes = new ChangeProbes(adapter, cluster.handleOf);
    this.#certain = { voters: cluster.voters.toSorted(), learners: [] };
  }

  /** Forgets all changes, after the disks have been wiped. */
  reset(): void {
    this.#certain = { voters: this.#cluster.voters.toSorted(), learners: [] };
    this.#pending = undefined;
    this.#joiners.reset();
    this.#removed.clear();
  }

  /** Starts a member. Any other node starts when it is added. */
  async start(node: NodeId, lacksMajority?: () => boolean): Promise<void> {
    this.#processOf(node).onRunStarts();
    const isMember = (): boolean => this.standingOf(node) === 'member';
    if (isMember()) await this.#processOf(node).startMember(isMember, lacksMajority);
    else if (isIn(this.#certain, node) || this.#hasAdded(node)) this.#launch(node);
  }

  async keepRemoved(node: NodeId, isKept: boolean): Promise<void> {
    if (isKept) this.#kept.add(node);
    else if (this.#kept.delete(node) && ['outside', 'joining'].includes(this.standingOf(node)))
      await this.#processOf(node).kill();
  }

  onNodeDown(node: NodeId): void {
    this.#processOf(node).onRunStops();
  }

  /** Returns what may excuse the exit. */
  onExit(node: NodeId): ExitExcuse | undefined {
    this.#processOf(node).onExit();
    return this.excuseOf(node);
  }

  excuseOf(node: NodeId): ExitExcuse | undefined {
    if (this.standingOf(node) === 'member') return undefined;
    // The leader may remember entries that a learner acknowledged before it had to begin again.
    return this.#joiners.wasWipedAgain(node) ? 'wiped' : 'no-member';
  }

  /** What a node that is `outside` or `joining` reports says nothing about the cluster. */
  standingOf(node: NodeId): 'outside' | 'joining' | 'member' | 'leaving' {
    const step = this.#pending;
    if (this.#joiners.has(node)) return 'joining';
    if (step?.subject === node && step.kind === 'remove' && step.state !== 'unsent') return 'leaving';
    return isIn(this.#latest, node) || isIn(this.#certain, node) ? 'member' : 'outside';
  }

  /** Whether clients may use the node. A joiner may even be elected before the lab knows that it was added. */
  async serves(node: NodeId): Promise<boolean> {
    const isUnknown = this.#joiners.has(node) && this.#processOf(node).state === 'ready';
    if (isUnknown && this.#hasAdded(node) && (await this.#probes.hasMarker(node)) === true)
      this.#joiners.delete(node);
    return this.#cluster.hasFakePeers || ['member', 'leaving'].includes(this.standingOf(node));
  }

  mayJoin(node: NodeId): boolean {
    return this.rejoin !== 'never' || !this.#removed.has(node);
  }

  timesJoined(node: NodeId): number {
    return this.#joiners.timesJoined(node);
  }

  get hasChanged(): boolean {
    return this.#index > 0;
  }

  launchMembershipOf(node: NodeId): Pick<LaunchSettings, 'members' | 'joins' | 'leader' | 'isFirstStart'> {
    if (this.timesJoined(node) === 0) return { members: this.#cluster.voters, joins: false };
    const { voters, learners } = this.#latest;
    const others = voters.filter((id) => id !== node);
    return {
      members: [...voters, ...learners],
      joins: true,
      leader: others.find((id) => id === this.#leader) ?? others[0] ?? node,
      ...(this.#joiners.has(node) && { isFirstStart: true }),
    };
  }

  /** Returns the configuration on which the next change builds. */
  async configuration(node: NodeHandle): Promise<MembershipResponse> {
    const listed = this.#cluster.hasFakePeers ? await this.#list(node) : undefined;
    return { ...(listed ?? this.#latest), index: this.#index, joint: null };
  }

  /** @throws Refusal only if no part of this change can take effect */
  async change(node: NodeHandle, goal: Membership): Promise<MembershipResponse> {
    if (this.#isChanging)
      throw new Refusal('change-in-progress', 'The previous membership change is still in progress.');
    const spent = [...goal.voters, ...goal.learners].find((id) => !this.mayJoin(id));
    if (spent !== undefined) throw new Refusal('bad-request', `${spent} was removed, and may not rejoin.`);
    if (goal.learners.length > 0 && !hasLearners(this.#members))
      throw new Refusal('bad-request', 'The adapter cannot add learners.');
    this.#isChanging = true;
    this.#leader = node.id;
    let hasProgressed = false;
    try {
      if (this.#cluster.hasFakePeers) {
        this.#certain = (await this.#list(node)) ?? this.#certain;
        this.#pending = undefined;
      }
      for (let step = this.#pending ?? this.#begin(goal); step !== undefined; step = this.#begin(goal)) {
        await (this.#cluster.hasFakePeers ? this.#request(node, step) : this.#carryOut(node, step));
        await this.#complete(step);
        hasProgressed = true;
      }
      // A node stays hidden from clients and status polls until a leader has contacted it.
      for (const learner of goal.learners.filter(
        (id) => this.#joiners.has(id) && startsFirst(this.#members),
      )) {
        hasProgressed = true;
        await this.#untilReached(node, learner);
      }
      return { ...this.#certain, index: this.#index, joint: null };
    } catch (error) {
      if (this.#pending?.state === 'unsent') this.#pending = undefined;
      // Without the other of two voters, a node may be unable to lead, and so to list the members.
      if (this.#pending?.to.voters.length === 1) this.#restartIfLeaving(this.#pending);
      // Even if nothing was sent, the caller has been told the pending configuration.
      if (hasProgressed || this.#pending !== undefined) throw new Error(messageOf(error), { cause: error });
      throw error instanceof Refusal ? error : new Refusal('change-in-progress', messageOf(error));
    } finally {
      this.#isChanging = false;
    }
  }

  get #latest(): Membership {
    return this.#pending?.to ?? this.#certain;
  }

  #hasAdded(node: NodeId): boolean {
    return this.#pending?.subject === node && this.#pending.state !== 'unsent';
  }

  #begin(goal: Membership): PendingStep | undefined {
    const step = nextStep(this.#members, this.#certain, goal);
    if (step === undefined) return undefined;
    const { kind, subject } = step;
    if (kind === 'add' && !this.#joiners.has(subject)) {
      if (!this.mayJoin(subject)) throw new Error(`${subject} was removed, and may not rejoin.`);
      this.#joiners.add(subject, { needsWipe: this.rejoin === 'empty' });
      // Nothing waits for a fake peer to catch up.
      if (this.#cluster.hasFakePeers) this.#joiners.delete(subject);
      this.#probes.renewMarker();
    }
    this.#index += 1;
    return (this.#pending = { ...step, state: 'unsent' });
  }

  async #carryOut(node: NodeHandle, step: PendingStep): Promise<void> {
    const members = this.#members;
    const { kind, subject, to } = step;
    const isLearner = to.learners.includes(subject);
    if (kind === 'add') await this.keepRemoved(subject, false);
    // Without a list, a lost response may never be resolved. So only a node that can commit gets the request.
    if (members.list === undefined || (kind === 'add' && addsItself(members)))
      await this.#probes.barrier(node);
    if (kind === 'add' && startsFirst(members)) await this.#startJoiner(node, step);
    // Some libraries expect the operator to wait for a learner, and would be blamed for an early promotion.
    if (kind === 'promote' && step.state === 'unsent') await this.#untilReached(node, subject);
    const listed = step.state === 'unsent' ? undefined : await this.#list(node);
    if (listed !== undefined && !isShownBy(listed, step)) this.#restartIfLeaving(step);
    const isTrusted = (): boolean =>
      step.state === 'acknowledged' && (isLearner || members.list === undefined);
    if (!isTrusted() && !(listed !== undefined && isShownBy(listed, step))) await this.#request(node, step);
    if (kind === 'add') this.#launch(subject);
    const whyUnlisted = async (): Promise<string | undefined> => {
      const now = isTrusted() && !addsItself(members) ? undefined : await this.#list(node);
      if (now === undefined || isShownBy(now, step)) return undefined;
      return `${node.id} lists the voters ${now.voters.join(', ')}, not ${to.voters.join(', ')}`;
    };
    await until(node, whyUnlisted);
    if (kind === 'add' && !isLearner) await this.#untilReached(node, subject);
    // A list may show an entry that is not committed, and a store may respond before it has committed one.
    await this.#probes.barrier(node);
    const why = await whyUnlisted();
    if (why !== undefined) throw new Error(why);
  }

  async #request(node: NodeHandle, step: PendingStep): Promise<void> {
    const { state, subject, to } = step;
    const { handleOf, settingsOf } = this.#cluster;
    const change = { ...to, subject: handleOf(subject, node.leftMs), settings: settingsOf(subject) };
    const isEarly = (error: unknown): boolean =>
      step.kind === 'promote' &&
      error instanceof Refusal &&
      error.type !== 'not-leader' &&
      node.leftMs > marginMs;
    step.state = 'unknown';
    try {
      await withinLimit(
        node,
        retry(() => requestStep(this.#members, node, step, change), isEarly, pollIntervalMs),
      );
      step.state = 'acknowledged';
    } catch (error) {
      if (error instanceof Refusal) step.state = state;
      // The cluster may need the new node for its quorum.
      else if (step.kind === 'add' && to.voters.includes(subject)) this.#launch(subject);
      throw error;
    }
  }

  async #complete({ kind, subject, to }: ChangeStep): Promise<void> {
    this.#certain = to;
    this.#pending = undefined;
    if (kind === 'add') this.#launch(subject);
    if (kind !== 'remove') return;
    this.#removed.add(subject);
    this.#joiners.delete(subject);
    if (!this.#kept.has(subject)) await this.#processOf(subject).kill();
  }

  async #startJoiner(node: NodeHandle, step: PendingStep): Promise<void> {
    const { subject } = step;
    // The node's arguments may make it join, even if the adapter also has a request for that.
    if (step.state === 'unsent') step.state = 'unknown';
    const joiner = this.#processOf(subject);
    if (addsItself(this.#members) && joiner.state === 'ready' && joiner.ageMs > selfJoinMs) {
      const listed = (await this.#list(node)) ?? this.#certain;
      if (!isIn(listed, subject) && this.#joiners.has(subject)) await joiner.kill();
    }
    const isWaiting = (): boolean => joiner.state === 'starting' && joiner.ageMs > readyMs;
    await until(node, () => Promise.resolve(isWaiting() ? undefined : this.#joiners.whyDown(subject)));
  }

  /** A node that is asked to leave may exit although its removal was lost. */
  #restartIfLeaving({ kind, subject }: ChangeStep): void {
    if (kind === 'remove' && this.#processOf(subject).state === 'ended') this.#launch(subject);
  }

  #launch(node: NodeId): void {
    if (this.standingOf(node) !== 'member' || this.#cluster.hasFakePeers) this.#joiners.launch(node);
  }

  async #untilReached(node: NodeHandle, joiner: NodeId): Promise<void> {
    await until(node, async () => {
      const why = this.#joiners.whyDown(joiner);
      if (why !== undefined) return why;
      await this.#probes.barrier(node);
      const { state, ageMs } = this.#processOf(joiner);
      const hasHadTime = state === 'ready' && ageMs >= 2 * this.#cluster.electionMs[1];
      const isLearner = this.#certain.learners.includes(joiner);
      const isReached = (await this.#probes.isReached(joiner, node.id, isLearner)) ?? hasHadTime;
      return isReached ? this.#joiners.whyDown(joiner) : `no leader has contacted ${joiner} yet`;
    });
    this.#joiners.delete(joiner);
  }

  async #list(node: NodeHandle): Promise<Membership | undefined> {
    return this.#members.list === undefined ? undefined : withinLimit(node, this.#members.list(node));
  }
}

/** Polls until there is no obstacle, or throws the last one. */
async function until(node: NodeHandle, obstacle: () => Promise<string | undefined>): Promise<void> {
  for (let why = await obstacle(); why !== undefined; why = await obstacle()) {
    if (node.leftMs <= marginMs) throw new Error(why);
    await sleep(pollIntervalMs);
  }
}
