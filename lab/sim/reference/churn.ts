/**
 * Keeps requesting random membership changes, leadership transfers and snapshots. When the faults stop, it
 * restores the initial voters, so that the rest of the run has the cluster that the plan describes.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { randomDelayMs } from '../world/conditions.ts';
import type { ReferenceMachine } from './reference-machine.ts';
import type { SpareMachine } from './spare-machine.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { World } from './world.ts';

/** Interval between attempts to restore the initial configuration. */
const restoreEveryMs = 50;
/**
 * `changeChance` is the probability that a random request is a membership change, and `transferChance` that
 * it is a leadership transfer. All other requests ask for a snapshot.
 */
const changeChance = 0.6;
const transferChance = 0.3;
/**
 * The minimum number of voters in a configuration that includes the spare machine. The spare machine is an
 * extra node that can lose its disk at any time, so the other voters must be able to form a quorum on their
 * own.
 */
const votersMinWithSpare = 3;
/**
 * The probability of each of two unusual choices: sending a request to a random node instead of the leader,
 * and requesting a leadership transfer right after another request.
 */
const strayChance = 0.15;

export class Churn {
  readonly #world: World;
  readonly #random: Random;
  readonly #nodes: readonly ReferenceMachine[];
  readonly #spare: SpareMachine | null;
  #faultsStopped = false;
  #restored = false;

  /** @param nodes the nodes of the plan, without the spare machine */
  constructor(world: World, nodes: readonly ReferenceMachine[], spare: SpareMachine | null, everyMs: number) {
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, 'churn'));
    this.#nodes = nodes;
    this.#spare = spare;
    this.#scheduleRequest(everyMs);
  }

  /** Whether a leader has been seen with the initial configuration since `stopFaults` was called. */
  get isRestored(): boolean {
    return this.#restored;
  }

  /** Stops the random requests, and starts restoring the initial configuration. */
  stopFaults(): void {
    if (this.#faultsStopped) return;
    this.#faultsStopped = true;
    this.#spare?.stopFaults();
    this.#restore();
  }

  #scheduleRequest(everyMs: number): void {
    this.#world.time.after(randomDelayMs(this.#random, [1, everyMs]) * nsPerMs, () => {
      if (this.#faultsStopped) return;
      this.#sendRandomRequest();
      this.#scheduleRequest(everyMs);
    });
  }

  #sendRandomRequest(): void {
    const leader = this.#leader();
    const node =
      leader === undefined || this.#random.chance(strayChance)
        ? this.#random.pick(this.#currentNodes())
        : leader;
    if (node.running === null) return;
    const { cluster } = node.running.node;
    if (this.#random.chance(changeChance)) this.#change(node);
    else if (this.#random.chance(transferChance / (1 - changeChance))) {
      void cluster.transfer(this.#random.pick(this.#world.voters));
    } else node.running.node.askForSnapshot();
    // Sometimes request a transfer while the previous request is still in progress.
    if (this.#random.chance(strayChance)) void cluster.transfer(this.#random.pick(this.#world.voters));
  }

  #change({ running }: ReferenceMachine): void {
    const names = this.#currentNodes().map(({ id }) => id);
    const sampled = this.#random.sample(names, this.#random.int(1, names.length));
    const voters =
      sampled.length < votersMinWithSpare
        ? sampled.filter((name) => name !== this.#spare?.current?.id)
        : sampled;
    const rest = names.filter((name) => !voters.includes(name));
    const learners = this.#random.sample(rest, this.#random.int(0, rest.length));
    void running?.node.cluster.change({ voters, learners }, running.node.status.configIndex);
  }

  #restore(): void {
    const { time, voters: firstVoters } = this.#world;
    const running = this.#leader()?.running;
    if (running?.monitor.status) {
      const { voters, outgoing, learners, configIndex } = running.monitor.status;
      const restored =
        outgoing.length === 0 && learners.length === 0 && firstVoters.every((node) => voters.includes(node));
      // An earlier change request can still take effect later, so keep checking until the run ends.
      if (restored && voters.length === firstVoters.length) this.#restored = true;
      else void running.node.cluster.change({ voters: firstVoters, learners: [] }, configIndex);
    }
    time.after(restoreEveryMs * nsPerMs, () => this.#restore());
  }

  /**
   * Returns the nodes of the plan, plus the spare machine, which gets a new node name each time its disk is
   * wiped.
   */
  #currentNodes(): readonly ReferenceMachine[] {
    const spare = this.#spare?.current;
    return spare === undefined ? this.#nodes : [...this.#nodes, spare];
  }

  /** Returns the leader with the highest term. */
  #leader(): ReferenceMachine | undefined {
    let found: ReferenceMachine | undefined;
    let latest = 0;
    for (const node of this.#currentNodes()) {
      const status = node.running?.monitor.status;
      if (status?.role !== 'leader' || status.term <= latest) continue;
      found = node;
      latest = status.term;
    }
    return found;
  }
}
