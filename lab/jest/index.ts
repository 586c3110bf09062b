/** The Jest API: start a cluster, inject faults from the test or from a plan, and check the history. */
import '../support/needs-node.ts';
import './matchers.ts';
import './matcher-types.ts';

export type { HistoryEvent } from '../formats/history/history.ts';
export { LabError, type LabErrorCode } from '../support/lab-error.ts';
export type { Fault, Plan } from '../formats/plan/plan.ts';
export type { PropertyResult } from '../check/property.ts';
export {
  runConformanceTests,
  type ConformanceResults,
  type ConformanceSettings,
} from '../testkit/run-conformance-tests.ts';
export { replayReproducer, type ReproducerResult } from '../testkit/replay-reproducer.ts';
export type { ActiveFault } from '../run/manual-driver.ts';
export type { RunMatchers } from './matchers.ts';
export type { RunHistory } from '../testkit/run-history.ts';
export { runPlan, type PlanSettings } from '../testkit/run-plan.ts';
export { runWorkload, type WorkloadSettings } from '../testkit/run-workload.ts';
export type { NodeSettings } from '../testkit/settings.ts';
export { startCluster, type ClusterSettings } from '../testkit/start-cluster.ts';
export type { PartitionOptions, Targets, TestCluster } from '../testkit/test-cluster.ts';

// Former names of the exports, kept so that tests written for an earlier release still work.
export {
  /** @deprecated Use `runConformanceTests`. */
  runConformanceTests as askRules,
  /** @deprecated Use `ConformanceResults`. */
  type ConformanceResults as RuleAnswers,
  /** @deprecated Use `ConformanceSettings`. */
  type ConformanceSettings as RulesSettings,
} from '../testkit/run-conformance-tests.ts';
export {
  /** @deprecated Use `replayReproducer`. */
  replayReproducer as playSmallTest,
  /** @deprecated Use `ReproducerResult`. */
  type ReproducerResult as SmallTestResult,
} from '../testkit/replay-reproducer.ts';
export type {
  /** @deprecated Use `ActiveFault`. */
  ActiveFault as InForce,
} from '../run/manual-driver.ts';
