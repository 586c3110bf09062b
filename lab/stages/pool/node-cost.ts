/** Learns what one node costs, from readings of all nodes of a pool. */
import type { Resource } from '../../os/limits/machine.ts';
import type { ProcessUse } from '../../os/limits/process-use.ts';
import { sum } from '../../support/sum.ts';

export type Amounts = Readonly<Record<Resource, number>>;

export interface UseSample {
  /** The time since the previous reading. */
  readonly ms: number;
  /** How many nodes the pool's clusters have, whether they are up or not. */
  readonly nodes: number;
  readonly processes: readonly ProcessUse[];
  /** The size of each node's data. */
  readonly dataBytes: readonly number[];
  /** Of the process that has the most. */
  readonly openFiles: number;
}

/** The CPU time that a node uses in this long counts as that of its start. It is the contract's limit for a start. */
const startMs = 10_000;
/** Faults make a cluster's use of the CPU uneven, so it is averaged over about this long. */
const smoothingMs = 3_000;
/** What a process of the lab has open without any cluster. */
const idleFiles = 24;

export class NodeCost {
  /** The most that one node has used, with its share of the helpers and of the lab's open files. */
  peak: Amounts = { memory: 0, disk: 0, threads: 0, files: 0 };
  /** What all nodes use now. */
  used: Amounts = this.peak;
  /** Whether the nodes' processes can be measured. Those of containers cannot, nor any without Linux. */
  isVisible = false;
  /** The cores that the nodes and their helpers keep busy. */
  busyCores = 0;
  /** The cores that one node keeps busy after its start. */
  steadyCores = 0;
  readonly #most = { memory: 0, threads: 0, nodes: 1, upNodes: 1, files: 0 };
  /** By the tag of each running incarnation. */
  #agesMs = new Map<unknown, number>();

  see({ ms, nodes, processes, dataBytes, openFiles }: UseSample): void {
    const counted = processes.filter(({ owner }) => owner !== 'lab');
    const incarnations = Map.groupBy(counted, ({ owner }) => owner);
    const helpers = incarnations.get('helper') ?? [];
    incarnations.delete('helper');
    this.isVisible ||= incarnations.size > 0;
    this.#seeCpu(incarnations, ms);
    this.busyCores = smoothed(this.busyCores, cpuMsIn(counted) / ms, ms);

    const most = this.#most;
    const files = Math.max(0, openFiles - idleFiles);
    // Namespaces and connections outlast their nodes, so they are divided by the most nodes, not by the present ones.
    most.nodes = Math.max(most.nodes, nodes);
    most.upNodes = Math.max(most.upNodes, this.isVisible ? incarnations.size : nodes);
    most.files = Math.max(most.files, files);
    const total = (of: readonly ProcessUse[], resource: 'memory' | 'threads'): number =>
      sum(of.map((each) => each[resource]));
    const peakOf = (resource: 'memory' | 'threads'): number => {
      most[resource] = Math.max(
        most[resource],
        ...[...incarnations.values()].map((each) => total(each, resource)),
      );
      return most[resource] + total(helpers, resource) / most.nodes;
    };
    this.peak = {
      memory: peakOf('memory'),
      threads: peakOf('threads'),
      disk: Math.max(this.peak.disk, ...dataBytes),
      files: most.files / most.upNodes,
    };
    this.used = {
      memory: total(counted, 'memory'),
      threads: total(counted, 'threads'),
      disk: sum(dataBytes),
      files,
    };
  }

  #seeCpu(incarnations: ReadonlyMap<unknown, readonly ProcessUse[]>, ms: number): void {
    const ageOf = (tag: unknown): number => this.#agesMs.get(tag) ?? 0;
    const steady = [...incarnations]
      .filter(([tag]) => ageOf(tag) >= startMs)
      .map(([, processes]) => cpuMsIn(processes) / ms);
    this.#agesMs = new Map([...incarnations.keys()].map((tag) => [tag, ageOf(tag) + ms]));
    if (steady.length > 0) this.steadyCores = smoothed(this.steadyCores, sum(steady) / steady.length, ms);
  }
}

function cpuMsIn(uses: readonly ProcessUse[]): number {
  return sum(uses.map(({ cpuMs }) => cpuMs));
}

function smoothed(average: number, value: number, ms: number): number {
  return average + Math.min(1, ms / smoothingMs) * (value - average);
}
