/**
 * Changes the cluster all the time: its configuration, its leader, and when snapshots are taken. When the
 * world becomes calm, all nodes are made voters again, so that the rest of the run has the cluster of the
 * plan.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { drawDelayMs } from './conditions.ts';
import type { SimNode } from './sim-node.ts';
import type { SpareMachine } from './spare-machine.ts';
import { nsPerMs } from './virtual-time.ts';
import type { World } from './world.ts';

/** How often the way back to the first configuration is tried. */
const restoreEveryMs = 50;
/** Shares of the requests; the rest are snapshots. */
const changeShare = 0.6;
const transferShare = 0.3;
/**
 * The least number of voters in a configuration with the spare machine: it may lose its disk at any time, and
 * the others have to be a quorum without it.
 */
const votersMinWithSpare = 3;
/** The leader is asked, or in this share of cases anyone. */
const strayShare = 0.15;

export class Churn {
  readonly #world: World;
  readonly #random: Random;
  readonly #nodes: readonly SimNode[];
  readonly #spare: SpareMachine | null;
  #calm = false;
  #restored = false;

  /** @param nodes those of the plan. */
  constructor(world: World, nodes: readonly SimNode[], spare: SpareMachine | null, everyMs: number) {
    this.#world = world;
    this.#random = seededRandom(forkSeed(world.seed, 'churn'));
    this.#nodes = nodes;
    this.#spare = spare;
    this.#disturbLater(everyMs);
  }

  /** Whether the first configuration was in force again, at a leader, after it became calm. */
  get isRestored(): boolean {
    return this.#restored;
  }

  /** From here on it only restores the first configuration. */
  calm(): void {
    if (this.#calm) return;
    this.#calm = true;
    this.#spare?.calm();
    this.#restore();
  }

  #disturbLater(everyMs: number): void {
    this.#world.time.after(drawDelayMs(this.#random, [1, everyMs]) * nsPerMs, () => {
      if (this.#calm) return;
      this.#disturb();
      this.#disturbLater(everyMs);
    });
  }

  #disturb(): void {
    const leader = this.#leader();
    const node =
      leader === undefined || this.#random.chance(strayShare) ? this.#random.pick(this.#present()) : leader;
    if (node.running === null) return;
    const { cluster } = node.running.node;
    if (this.#random.chance(changeShare)) this.#change(node);
    else if (this.#random.chance(transferShare / (1 - changeShare))) {
      void cluster.transfer(this.#random.pick(this.#world.voters));
    } else node.running.node.askForSnapshot();
    // A transfer while the change is still under way.
    if (this.#random.chance(strayShare)) void cluster.transfer(this.#random.pick(this.#world.voters));
  }

  #change({ running }: SimNode): void {
    const names = this.#present().map(({ id }) => id);
    const drawn = this.#random.sample(names, this.#random.int(1, names.length));
    const voters =
      drawn.length < votersMinWithSpare ? drawn.filter((name) => name !== this.#spare?.node?.id) : drawn;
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
      // A change that was asked for before may still come into force, so this goes on to the end.
      if (restored && voters.length === firstVoters.length) this.#restored = true;
      else void running.node.cluster.change({ voters: firstVoters, learners: [] }, configIndex);
    }
    time.after(restoreEveryMs * nsPerMs, () => this.#restore());
  }

  /** The plan's nodes, and the spare machine under its present name. */
  #present(): readonly SimNode[] {
    const spare = this.#spare?.node;
    return spare === undefined ? this.#nodes : [...this.#nodes, spare];
  }

  /** The leader of the latest term. */
  #leader(): SimNode | undefined {
    let found: SimNode | undefined;
    let latest = 0;
    for (const node of this.#present()) {
      const status = node.running?.monitor.status;
      if (status?.role !== 'leader' || status.term <= latest) continue;
      found = node;
      latest = status.term;
    }
    return found;
  }
}
