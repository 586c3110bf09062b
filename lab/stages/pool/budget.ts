/** Decides how many nodes fit within the machine's limits. One budget covers all drivers of a pool. */
import { mebibyte, type Limit, type Resource } from '../../os/limits/machine.ts';
import { NodeCost, type Amounts, type UseSample } from './node-cost.ts';

export interface BudgetedCluster {
  readonly nodes: number;
  readonly ageMs: number;
}

/** What a node is assumed to need before it has been measured: about as much as a small JVM, or etcd's disk. */
const assumed: Amounts = { memory: 192 * mebibyte, disk: 160 * mebibyte, threads: 32, files: 32 };
/** Nodes grow after their start, so the assumption fades, slowly at first, over this much time with a running cluster. */
const growthMs = 15_000;
/** A node may exceed the peak of the earlier ones. */
const growthFactor = 1.25;
/** A share of each limit stays free for the lab's checks and for other programs, within these bounds. */
const reserveShare = 0.15;
const reserves: Readonly<Record<Resource, readonly [min: number, max: number]>> = {
  memory: [128 * mebibyte, 512 * mebibyte],
  disk: [16 * mebibyte, 256 * mebibyte],
  threads: [16, 256],
  files: [16, 256],
};
/** The nodes may keep this share of the cores busy. The lab and its proxy need the rest. */
const busyShareMax = 0.75;

export class Budget {
  /** The limit that has last kept a cluster out or ended one, unless that was the CPU. */
  limitedBy: string | undefined;
  readonly #cores: number;
  readonly #cost = new NodeCost();
  #limits: readonly Limit[] = [];
  #measuredMs = 0;

  constructor(cores: number) {
    this.#cores = cores;
  }

  /** The use and the limits must be read together, or a node's growth between them would count twice or not at all. */
  see(sample: UseSample, limits: readonly Limit[]): void {
    this.#cost.see(sample);
    this.#limits = limits;
    if (sample.nodes > 0) this.#measuredMs += sample.ms;
  }

  /** Returns whether a further cluster of `nodes` fits, even when all nodes have grown to their peak. */
  admits(running: readonly BudgetedCluster[], nodes: number): boolean {
    const { peak, isVisible } = this.#cost;
    const doubt = isVisible ? Math.max(0, 1 - (this.#measuredMs / growthMs) ** 2) : 1;
    const costOf = (resource: Resource): number =>
      Math.max(growthFactor * peak[resource], doubt * assumed[resource]);
    // What invisible nodes have taken shows only in the free amounts, so only the young ones may need more.
    const growing = running.filter(({ ageMs }) => isVisible || ageMs < growthMs);
    const short = this.#limits.find(
      (limit) => this.#leftOf(limit, nodesOf(growing), nodes, costOf) < reserveOf(limit),
    );
    const hasCpu = this.#hasCpu(nodesOf(running), nodes);
    // A refusal by the assumption alone is temporary, and says nothing about the store.
    const isMeasured = short && (!isVisible || costOf(short.resource) > doubt * assumed[short.resource]);
    if (hasCpu && isMeasured === true) this.limitedBy = short.name;
    return hasCpu && short === undefined;
  }

  /** Returns whether a limit is about to be reached, so that a cluster should end. One cluster always runs. */
  isExceeded(running: readonly BudgetedCluster[]): boolean {
    if (running.length <= 1) return false;
    const short = this.#limits.find(
      (limit) =>
        this.#leftOf(limit, nodesOf(running), 0, (each) => this.#cost.peak[each]) < reserveOf(limit) / 2,
    );
    this.limitedBy = short?.name ?? this.limitedBy;
    return short !== undefined;
  }

  /** Returns what is left of a limit when the `running` nodes have grown to their cost, and `added` ones have too. */
  #leftOf(
    { resource, free }: Limit,
    running: number,
    added: number,
    costOf: (of: Resource) => number,
  ): number {
    const owed = (of: Resource): number =>
      Math.max(0, running * costOf(of) - this.#cost.used[of]) + added * costOf(of);
    const includesDisk = resource === 'memory' && this.#limits.some(({ isInMemory }) => isInMemory);
    return free - owed(resource) - (includesDisk ? owed('disk') : 0);
  }

  #hasCpu(running: number, added: number): boolean {
    const { busyCores, steadyCores } = this.#cost;
    return Math.max(busyCores, (running + added) * steadyCores) <= busyShareMax * this.#cores;
  }
}

function nodesOf(clusters: readonly BudgetedCluster[]): number {
  return clusters.reduce((sum, { nodes }) => sum + nodes, 0);
}

function reserveOf({ resource, total }: Limit): number {
  const [min, max] = reserves[resource];
  return Math.min(max, Math.max(min, reserveShare * total));
}
