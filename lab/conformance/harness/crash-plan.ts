/** The part of a crash-point test case that says what the node writes, and what goes wrong meanwhile. */
import type { Harness } from './harness.ts';

/** Prepares the node, and returns the step whose file operations the test case interrupts. */
export type CrashScript = (harness: Harness) => Promise<CrashStep>;

interface CrashStep {
  /** Makes the node write to its disk. It is called again if the node is killed before it has responded. */
  readonly action: () => Promise<unknown>;
  /** Gets the action acknowledged, and makes the node write something that builds on it. */
  readonly followUp: () => Promise<unknown>;
}

/** A fault that affects a single call of the node. */
export type CallFaultKind =
  | 'kill-before-flush'
  | 'failed-write'
  | 'short-write'
  | 'partial-write'
  | 'failed-flush';

export interface CrashPlan {
  /**
   * The scripts run in this order on one node. Without scripts, the test case interrupts the node's first
   * start.
   */
  readonly scripts: readonly CrashScript[];
  /** If set, a script also runs alone for each call that such a fault can affect. The power fails after the fault. */
  readonly faults?: readonly CallFaultKind[];
}

/** Identifies a crash of a test case by its ranks, from 0, in the order in which the lab tries them. */
export interface CrashPoint {
  readonly fault?: number | undefined;
  readonly state: number;
}
