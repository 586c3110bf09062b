/**
 * Injects crashes and disk faults into the node. If this machine cannot inject a required fault, the test
 * case is skipped instead of passed.
 */
import { withoutDiskFaults } from '../../support/check-outcome.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { Skipped } from './outcome.ts';
import type { HarnessEvidence } from './evidence.ts';
import type { HarnessJudge } from './judge.ts';
import { realNode } from './settings.ts';

interface DiskContext {
  readonly cluster: Cluster;
  readonly judge: HarnessJudge;
  readonly evidence: HarnessEvidence;
  readonly labSyncsWrites: boolean;
}

export class HarnessDisk {
  readonly #harness: DiskContext;

  constructor(harness: DiskContext) {
    this.#harness = harness;
  }

  get canFail(): boolean {
    return this.#harness.cluster.steadyPower === undefined;
  }

  /** Kills the node. Unflushed data survives. */
  async kill(): Promise<void> {
    this.#harness.judge.event('n1 is killed and restarted');
    this.#harness.evidence.injected('kills');
    await this.#harness.cluster.kill(realNode);
  }

  /**
   * Kills the node and discards its unflushed data. Falls back to `kill` if this machine cannot inject disk
   * faults.
   */
  async cutPower(): Promise<void> {
    const { cluster, judge, evidence, labSyncsWrites } = this.#harness;
    if (!labSyncsWrites) this.#noteIfMissed();
    if (!this.canFail) return this.kill();
    judge.event('n1 loses power and is restarted');
    evidence.injected('powerCuts');
    await cluster.cutPower(realNode);
  }

  /** Blocks all disk writes until `resume`. Returns false if this machine cannot inject disk faults. */
  async tryStall(): Promise<boolean> {
    if (this.#noteIfMissed() !== undefined) return false;
    this.#harness.judge.event('the disk of n1 stalls: writes block from now on');
    this.#harness.evidence.injected('diskFaults');
    await this.#harness.cluster.stallDisk(realNode);
    return true;
  }

  /**
   * Blocks all disk writes until `resume`. Throws `Skipped` if this machine cannot inject disk faults. Use
   * this instead of `tryStall` if a correct node can pass the test case only when the disk really stalls.
   */
  async stall(): Promise<void> {
    this.#requireFaults();
    await this.tryStall();
  }

  async resume(): Promise<void> {
    this.#harness.judge.event('the disk of n1 resumes');
    await this.#harness.cluster.resumeDisk(realNode);
  }

  /** Makes every disk write fail. Throws `Skipped` if this machine cannot inject disk faults. */
  async refuseWrites(): Promise<void> {
    this.#requireFaults();
    this.#harness.judge.event('the disk of n1 rejects every write');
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
