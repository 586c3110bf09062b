/** Measures what the nodes of a pool use together, and the most that one has needed. */
import { thisMachine, type Limit, type Resource } from '../../os/limits/machine.ts';
import { processUseMeter, type ProcessUse } from '../../os/limits/process-use.ts';
import { sum } from '../../support/sum.ts';

export interface MachineReading {
  readonly limits: readonly Limit[];
  /** The nodes and their helpers. Those of containers cannot be seen, nor any without Linux. */
  readonly processes: readonly ProcessUse[];
}

/** The CPU time that a node uses in this long counts as that of its start. It is the contract's limit for a start. */
const startMs = 10_000;
/** Faults make a cluster's use of the CPU uneven, so it is averaged over about this long. */
const smoothingMs = 3_000;

export class PoolUse {
  readonly total: Record<Resource, number> = { memory: 0, disk: 0, threads: 0, files: 0 };
  readonly peakPerNode = { ...this.total };
  /** Whether the process of any node has been seen. */
  isVisible = false;
  /** The cores that the nodes and their helpers keep busy. */
  busyCores = 0;
  /** The cores that one node keeps busy after its start. */
  steadyCores = 0;
  readonly #mostFree = { ...this.total };
  #mostNodes = 1;
  /** By the tag of each running incarnation. */
  #agesMs = new Map<unknown, number>();

  /**
   * @param nodes how many the pool's clusters have, whether they are up or not
   * @param ms the time since the previous reading
   */
  see({ limits, processes }: MachineReading, nodes: number, ms: number): void {
    const incarnations = Map.groupBy(processes, ({ owner }) => owner);
    incarnations.delete('helper');
    this.isVisible ||= incarnations.size > 0;
    // Data and connections outlast their nodes, so a total is divided by the most nodes, not by the present ones.
    this.#mostNodes = Math.max(this.#mostNodes, nodes);
    for (const resource of ['memory', 'threads'] as const) {
      const ofNodes = [...incarnations.values()].map((each) => sumOf(each, resource));
      this.#record(resource, sumOf(processes, resource), Math.max(0, ...ofNodes));
    }
    // No process says what it takes of these, so whatever is no longer free counts as the pool's.
    for (const { resource, free } of limits.filter((limit) => ['disk', 'files'].includes(limit.resource))) {
      this.#mostFree[resource] = Math.max(this.#mostFree[resource], free);
      this.#record(resource, this.#mostFree[resource] - free);
    }
    this.busyCores = smoothed(this.busyCores, sumOf(processes, 'cpuMs') / ms, ms);
    this.#seeSteadyCores(incarnations, ms);
  }

  #record(resource: Resource, total: number, largestNode = 0): void {
    this.total[resource] = total;
    this.peakPerNode[resource] = Math.max(this.peakPerNode[resource], total / this.#mostNodes, largestNode);
  }

  #seeSteadyCores(incarnations: ReadonlyMap<unknown, readonly ProcessUse[]>, ms: number): void {
    const ageOf = (tag: unknown): number => this.#agesMs.get(tag) ?? 0;
    const steady = [...incarnations]
      .filter(([tag]) => ageOf(tag) >= startMs)
      .map(([, processes]) => sumOf(processes, 'cpuMs') / ms);
    this.#agesMs = new Map([...incarnations.keys()].map((tag) => [tag, ageOf(tag) + ms]));
    if (steady.length > 0) this.steadyCores = smoothed(this.steadyCores, sum(steady) / steady.length, ms);
  }
}

/** The use and the limits are read together, or a node's growth between them would count twice or not at all. */
export function machineReader(): () => MachineReading {
  const [machine, readProcesses] = [thisMachine(), processUseMeter()];
  return () => {
    const all = readProcesses();
    const drivers = all.filter(({ owner }) => owner === 'lab').map(({ pid }) => pid);
    return {
      processes: all.filter(({ owner }) => owner !== 'lab'),
      limits: [...machine.limits(), ...machine.openFiles(drivers)],
    };
  };
}

function sumOf(processes: readonly ProcessUse[], field: 'memory' | 'threads' | 'cpuMs'): number {
  return sum(processes.map((each) => each[field]));
}

function smoothed(average: number, value: number, ms: number): number {
  return average + Math.min(1, ms / smoothingMs) * (value - average);
}
