/**
 * Injects crashes and disk faults into the node. If this machine cannot inject a required fault, the test
 * case is skipped instead of passed.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { stallMsMax } from '../../formats/plan/plan.ts';
import { Skipped } from './outcome.ts';
import type { HarnessEvidence } from './evidence.ts';
import type { HarnessJudge } from './judge.ts';
import { realNode } from './settings.ts';
import type { HarnessTime } from './time.ts';

interface DiskContext {
  readonly cluster: Cluster;
  readonly time: HarnessTime;
  readonly judge: HarnessJudge;
  readonly evidence: HarnessEvidence;
  readonly labSyncsWrites: boolean;
}

/** A stall ends by itself after `stallMsMax`. The harness relies on less, because its timers can fire late. */
const reliableStallMs = 0.75 * stallMsMax;

export class HarnessDisk {
  readonly #harness: DiskContext;
  #stalledAtMs: number | undefined;

  constructor(harness: DiskContext) {
    this.#harness = harness;
  }

  get canFail(): boolean {
    return this.#harness.cluster.diskFaultsSkipped === undefined;
  }

  /**
   * How much longer the current stall is sure to last. What the node sends later does not show that it has skipped
   * a write. Infinite if the disk is not stalled.
   */
  get stallLeftMs(): number {
    return (this.#stalledAtMs ?? Infinity) + reliableStallMs - this.#harness.time.nowMs;
  }

  /** Kills the node. Unflushed data survives. */
  async kill(): Promise<void> {
    this.#harness.judge.event('n1 is killed and restarted', 'starting');
    this.#harness.evidence.injected('kills');
    this.#stalledAtMs = undefined;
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
    judge.event('n1 loses power and is restarted', 'starting');
    evidence.injected('powerCuts');
    this.#stalledAtMs = undefined;
    await cluster.cutPower(realNode);
  }

  /** Blocks all disk writes until `resume`. Returns false if this machine cannot inject disk faults. */
  async tryStall(): Promise<boolean> {
    if (this.#noteIfMissed() !== undefined) return false;
    this.#harness.judge.event('the disk of n1 stalls: writes block from now on');
    this.#harness.evidence.injected('diskFaults');
    this.#stalledAtMs ??= this.#harness.time.nowMs;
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
    this.#stalledAtMs = undefined;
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
    const { diskFaultsSkipped } = this.#harness.cluster;
    if (diskFaultsSkipped === undefined) return undefined;
    const missed = new Skipped('disk-faults', diskFaultsSkipped);
    this.#harness.evidence.noteGap(missed);
    return missed;
  }
}
