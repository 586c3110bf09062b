/** Injects disk faults into the node of a scene, and records when this machine could not inject one. */
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { Skipped } from './outcome.ts';
import type { SceneEvidence } from './evidence.ts';
import type { SceneJudge } from './judge.ts';
import { realNode } from './settings.ts';

interface DiskSurroundings {
  readonly cluster: Cluster;
  readonly judge: SceneJudge;
  readonly evidence: SceneEvidence;
  readonly labSyncsWrites: boolean;
}

export class HarnessDisk {
  readonly #harness: DiskSurroundings;

  constructor(harness: DiskSurroundings) {
    this.#harness = harness;
  }

  get canFail(): boolean {
    return this.#harness.cluster.steadyPower === undefined;
  }

  /** Ends the node. Its disk keeps unflushed data. */
  async kill(): Promise<void> {
    this.#harness.judge.event('n1 is killed, and started again');
    this.#harness.evidence.injected('kills');
    await this.#harness.cluster.kill(realNode);
  }

  /** Ends the node, and its disk loses unflushed data. If disks cannot fail here, this is only a kill. */
  async cutPower(): Promise<void> {
    const { cluster, judge, evidence, labSyncsWrites } = this.#harness;
    if (!labSyncsWrites) this.#noteIfMissed();
    if (!this.canFail) return this.kill();
    judge.event('n1 loses its power, and is started again');
    evidence.injected('powerCuts');
    await cluster.cutPower(realNode);
  }

  /**
   * Writes block until `resume`.
   * @returns false if disks cannot stall here
   */
  async tryStall(): Promise<boolean> {
    if (this.#noteIfMissed() !== undefined) return false;
    this.#harness.judge.event('the disk of n1 stalls: nothing is written from now on');
    this.#harness.evidence.injected('diskFaults');
    await this.#harness.cluster.stallDisk(realNode);
    return true;
  }

  /** As `tryStall`, for a test case that would blame the node for a working disk. Throws `Skipped` then. */
  async stall(): Promise<void> {
    this.#requireFaults();
    await this.tryStall();
  }

  async resume(): Promise<void> {
    this.#harness.judge.event('the disk of n1 works again');
    await this.#harness.cluster.resumeDisk(realNode);
  }

  /** Every write fails from now on. Throws `Skipped` if disks cannot fail here. */
  async refuseWrites(): Promise<void> {
    this.#requireFaults();
    this.#harness.judge.event('the disk of n1 refuses every write');
    this.#harness.evidence.injected('diskFaults');
    await this.#harness.cluster.failDisk(realNode, 'read-only');
  }

  #requireFaults(): void {
    const missed = this.#noteIfMissed();
    if (missed !== undefined) throw missed;
  }

  #noteIfMissed(): Skipped | undefined {
    const { steadyPower } = this.#harness.cluster;
    if (steadyPower === undefined) return undefined;
    const missed = new Skipped('disk-faults', withoutDiskFaults(steadyPower));
    this.#harness.evidence.noteGap(missed);
    return missed;
  }
}
