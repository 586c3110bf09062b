/** A machine on which a pool's clusters of three nodes use what a test says. It needs Jest's fake timers. */
import { jest } from '@jest/globals';
import type { Limit, Resource } from '../../../os/limits/machine.ts';
import { sum } from '../../../support/sum.ts';
import { PoolLimits, type Lease } from '../pool-limits.ts';
import type { MachineReading } from '../pool-use.ts';

/** What one node uses. `cores` is what it would use of an idle machine. */
type NodeUse = Partial<Record<Resource | 'cores', number>>;

interface Settings {
  /** The use of a node at an age in seconds. */
  readonly node: (age: number) => NodeUse;
  /** The machine's limits. It has no others, and two cores by default. */
  readonly has: NodeUse;
  /** Whether the lab can see the nodes' processes, which it cannot in containers. */
  readonly isVisible?: boolean;
}

interface Cluster {
  /** Counts the clusters from 1. */
  readonly number: number;
  readonly sinceMs: number;
  readonly lease: Lease;
}

export const nodes = ['n1', 'n2', 'n3'];
/** As in the search loop. */
const admissionIntervalMs = 100;

export class FakeMachine implements Disposable {
  readonly pool: PoolLimits;
  /** The numbers of the clusters that the pool has cancelled, in that order. */
  readonly revoked: number[] = [];
  /** Whether the nodes have ever used more than the machine has. */
  wasOverLimit = false;
  readonly #settings: Settings;
  readonly #cores: number;
  #clusters: Cluster[] = [];
  #readMs = performance.now();

  constructor(settings: Settings) {
    this.#settings = settings;
    this.#cores = settings.has.cores ?? 2;
    this.pool = new PoolLimits(undefined, () => this.#read(), this.#cores);
  }

  /**
   * Starts clusters whenever the pool admits one, until `wanted` run. None ends unless the pool cancels it.
   * @returns how many run after the time
   */
  runFor(seconds: number, wanted: number): number {
    for (let ms = 0; ms < 1_000 * seconds; ms += admissionIntervalMs) {
      if (this.#clusters.length < wanted && this.pool.admits()) this.#start();
      jest.advanceTimersByTime(admissionIntervalMs);
      this.wasOverLimit ||= this.#limits().some(({ free }) => free < 0);
      this.#endRevoked();
    }
    return this.#clusters.length;
  }

  [Symbol.dispose](): void {
    this.pool[Symbol.dispose]();
  }

  #start(): void {
    const number = this.#clusters.length + this.revoked.length + 1;
    this.#clusters.push({
      number,
      sinceMs: performance.now(),
      lease: this.pool.lease({ nodes, voters: nodes }),
    });
  }

  #endRevoked(): void {
    for (const { number, lease } of this.#clusters.filter((each) => each.lease.revoked.aborted)) {
      this.revoked.push(number);
      lease[Symbol.dispose]();
    }
    this.#clusters = this.#clusters.filter(({ lease }) => !lease.revoked.aborted);
  }

  #uses(): (NodeUse & { readonly pid: number })[] {
    return this.#clusters.flatMap(({ number, sinceMs }) => {
      const use = this.#settings.node((performance.now() - sinceMs) / 1_000);
      return nodes.map((_, at) => ({ ...use, pid: nodes.length * number + at }));
    });
  }

  #totalOf(resource: keyof NodeUse): number {
    return sum(this.#uses().map((use) => use[resource] ?? 0));
  }

  #limits(): Limit[] {
    return (['memory', 'disk', 'threads', 'files'] as const).flatMap((resource) => {
      const total = this.#settings.has[resource];
      return total === undefined
        ? []
        : { resource, name: resource, total, free: total - this.#totalOf(resource) };
    });
  }

  #read(): MachineReading {
    const ms = performance.now() - this.#readMs;
    this.#readMs += ms;
    // Nodes that want more cores than there are all get the same share of what they want.
    const share = Math.min(1, this.#cores / this.#totalOf('cores'));
    const processes = this.#uses().map(({ pid, memory = 0, threads = 0, cores = 0 }) => {
      return { pid, owner: pid, memory, threads, cpuMs: ms * cores * share };
    });
    return { limits: this.#limits(), processes: this.#settings.isVisible === false ? [] : processes };
  }
}
