/**
 * Keeps a pool within the machine's limits, for all of its drivers. A cluster starts only if every node can still grow
 * to its expected size, and the youngest cluster is cancelled before a limit is reached. One cluster always runs.
 */
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { mebibyte, thisMachine, type Limit, type Resource } from '../../os/limits/machine.ts';
import { sum } from '../../support/sum.ts';
import { machineReader, PoolUse, type MachineReading } from './pool-use.ts';

/** A cluster's place in the pool, until it is disposed of. */
export interface Lease extends Disposable {
  /** Aborts if the cluster must make room. */
  readonly revoked: AbortSignal;
}

interface Tenant {
  readonly nodes: number;
  readonly sinceMs: number;
  readonly revoke: AbortController;
}

/** What a node is assumed to need before it has been measured: about as much as a small JVM, or etcd's disk. */
const assumed = { memory: 192 * mebibyte, disk: 160 * mebibyte, threads: 32, files: 32 };
/** Nodes grow after their start, so a measurement replaces the assumption only after this long. */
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
/** A reading takes some milliseconds with a hundred nodes. */
const intervalMs = 500;
/** The time for a cancelled cluster to free what it has, before the next one is cancelled. */
const releaseMs = 2_000;

export class PoolLimits implements Disposable {
  /** The limit that has last kept a cluster out or ended one, unless that was the CPU. */
  limitedBy: string | undefined;
  readonly #capacity: BuiltNode['capacity'];
  readonly #read: () => MachineReading;
  readonly #cores: number;
  readonly #use = new PoolUse();
  readonly #timer = setInterval(() => this.#check(), intervalMs).unref();
  /** The oldest first. */
  readonly #tenants = new Set<Tenant>();
  #limits: readonly Limit[] = [];
  #readMs = performance.now();
  /** For how long any cluster has been running. */
  #measuredMs = 0;
  #revokedMs = -Infinity;
  /** The size of the next cluster is not known, so the largest so far stands in for it. */
  #nodesMax = 0;

  constructor(capacity: BuiltNode['capacity'], read = machineReader(), cores = thisMachine().cores) {
    this.#capacity = capacity;
    this.#read = read;
    this.#cores = cores;
    this.#check();
  }

  admits(): boolean {
    const tenants = [...this.#tenants];
    if (tenants.length === 0) return true;
    const wanted = nodesOf(tenants) + this.#nodesMax;
    if (wanted > (this.#capacity?.nodesMax ?? Infinity)) {
      this.limitedBy = this.#capacity?.name;
      return false;
    }
    const { busyCores, steadyCores } = this.#use;
    return Math.max(busyCores, wanted * steadyCores) <= busyShareMax * this.#cores && this.#hasRoom(tenants);
  }

  lease(plan: Pick<Plan, 'nodes' | 'voters'>): Lease {
    // A plan may name many spare nodes, but they join one at a time.
    const nodes = Math.min(plan.nodes.length, plan.voters.length + 1);
    const tenant = { nodes, sinceMs: performance.now(), revoke: new AbortController() };
    this.#nodesMax = Math.max(this.#nodesMax, nodes);
    this.#tenants.add(tenant);
    return { revoked: tenant.revoke.signal, [Symbol.dispose]: () => void this.#tenants.delete(tenant) };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  /** Returns whether a further cluster leaves the reserve of every limit free. */
  #hasRoom(tenants: readonly Tenant[]): boolean {
    const { peakPerNode, isVisible } = this.#use;
    const hasGrown = this.#measuredMs >= growthMs;
    const measured = (resource: Resource): number => growthFactor * peakPerNode[resource];
    const needOf = (resource: Resource): number =>
      Math.max(measured(resource), isVisible && hasGrown ? 0 : assumed[resource]);
    // What invisible nodes have taken shows only in the free amounts, so only the young ones may need more.
    const growing = tenants.filter(({ sinceMs }) => isVisible || performance.now() - sinceMs < growthMs);
    const short = this.#limits.find(
      (limit) => this.#leftOf(limit, nodesOf(growing), this.#nodesMax, needOf) < reserveOf(limit),
    );
    if (short === undefined) return true;
    // An early refusal by the assumption alone is temporary, and says nothing about the store.
    if (hasGrown || needOf(short.resource) === measured(short.resource)) this.limitedBy = short.name;
    return false;
  }

  #check(): void {
    const [reading, nowMs, tenants] = [this.#read(), performance.now(), [...this.#tenants]];
    const ms = Math.max(1, nowMs - this.#readMs);
    this.#use.see(reading, nodesOf(tenants), ms);
    this.#limits = reading.limits;
    this.#readMs = nowMs;
    if (tenants.length > 0) this.#measuredMs += ms;
    const staying = tenants.filter(({ revoke }) => !revoke.signal.aborted);
    const isReleasing = staying.length < tenants.length && nowMs - this.#revokedMs < releaseMs;
    if (!isReleasing && staying.length > 1) this.#revokeIfShort(staying);
  }

  /** Cancels the youngest cluster if the nodes, at their peak, would take half of a reserve. */
  #revokeIfShort(tenants: readonly Tenant[]): void {
    const peakOf = (resource: Resource): number => this.#use.peakPerNode[resource];
    const short = this.#limits.find(
      (limit) => this.#leftOf(limit, nodesOf(tenants), 0, peakOf) < reserveOf(limit) / 2,
    );
    if (short === undefined) return;
    this.limitedBy = short.name;
    this.#revokedMs = performance.now();
    tenants.at(-1)?.revoke.abort();
  }

  /** Returns what is left of a limit when the `running` and the `added` nodes have all that they need. */
  #leftOf(
    { resource, free }: Limit,
    running: number,
    added: number,
    needOf: (of: Resource) => number,
  ): number {
    const owed = (of: Resource): number =>
      Math.max(0, running * needOf(of) - this.#use.total[of]) + added * needOf(of);
    const includesDisk = resource === 'memory' && this.#limits.some(({ isInMemory }) => isInMemory);
    return free - owed(resource) - (includesDisk ? owed('disk') : 0);
  }
}

function nodesOf(tenants: readonly Tenant[]): number {
  return sum(tenants.map(({ nodes }) => nodes));
}

function reserveOf({ resource, total }: Limit): number {
  const [min, max] = reserves[resource];
  return Math.min(max, Math.max(min, reserveShare * total));
}
