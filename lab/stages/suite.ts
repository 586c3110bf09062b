/**
 * A suite is a kind of test that `verify` runs, such as the API checks or the test cases. The core knows the other
 * parts' tests only through this interface, and `lab/prepare/suites.ts` lists them.
 */
import type { NodeSpec } from '../cluster/node-spec.ts';
import type { Skip } from '../support/check-outcome.ts';
import type { StageResult } from './result.ts';
import type { StageName } from './stage-names.ts';
import type { Stage, StageContext, TestRequest } from './stage.ts';
import type { LocalTestbed } from './testbed/testbed.ts';

export interface StageRequest extends TestRequest {
  /** If a stage that was named is skipped, the verdict is no pass. */
  readonly stages?: readonly StageName[] | undefined;
}

/** Says whether a suite applies, without loading its tests. */
export interface Suite<Simulator = unknown> {
  /** The stages that the suite provides. Those that run side by side can share their nodes. */
  readonly stages: readonly StageName[];
  /** Whether the stages run although the user has not named them. By default they do. */
  readonly isDefault?: (testbed: LocalTestbed<Simulator>) => boolean;
  /** Returns why the stages are skipped, or undefined if they can run. */
  readonly whyNot?: (testbed: LocalTestbed<Simulator>, request: StageRequest) => Skip | undefined;
  readonly load: () => Promise<SuiteTests<Simulator>>;
}

export interface SuiteTests<Simulator = unknown> {
  /**
   * Picks the suite's own names from those of `--only`. Absent if its tests have no names.
   * @throws LabError `usage` for a name that no later suite could have either
   */
  readonly select?: (spec: NodeSpec, names: readonly string[]) => Picked;
  /** Prepares the suite's stages of one group. */
  readonly open: (call: SuiteCall<Simulator>) => OpenSuite;
}

export interface Picked {
  readonly names: readonly string[];
  /** The stages in which these names select a test that applies to the node. */
  readonly stages: readonly StageName[];
}

export interface SuiteCall<Simulator = unknown> {
  readonly testbed: LocalTestbed<Simulator>;
  readonly request: StageRequest;
  /** The names that `select` has picked. Without `--only`, the suite runs its usual tests. */
  readonly names: readonly string[] | undefined;
  /** The stages, of all suites, that run side by side. */
  readonly group: readonly StageName[];
  /** The API checks explain best why a node does not start, so the others of their group report only after this. */
  readonly started: { readonly promise: Promise<undefined>; resolve(value: undefined): void };
}

export interface OpenSuite {
  /** @param seed the user's seed, or that with which the stage failed in an earlier call */
  readonly run: (stage: StageName, context: StageContext, seed?: number) => Promise<StageResult>;
  /** A stage that runs after all others, and builds on their findings. */
  readonly followUp?: Stage | undefined;
}
