import type { Feature } from '../formats/plan/features.ts';
import type { TestCluster } from './test-cluster.ts';

export { PreconditionError } from '../run/precondition-error.ts';

/** A scripted test of a cluster, for `runScenario`. */
export interface ScriptedScenario {
  readonly name: string;
  /** The number of nodes. */
  readonly nodes: number;
  /** The optional features of the node contract that the scenario needs. */
  readonly features?: readonly Feature[];
  /** A mutant (bench/results/mutants.md) that fails the scenario every time. */
  readonly catches?: string;
  /**
   * Sends operations and injects faults. It needs no assertions, because the lab checks the history afterwards.
   * Faults that are still active at the end are lifted.
   */
  run(cluster: TestCluster): Promise<void>;
}
