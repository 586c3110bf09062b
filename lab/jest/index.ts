/**
 * The lab within a Jest test: start a cluster, cause faults by hand or from a plan, and check the history.
 */
import '../support/needs-node.ts';
import './matchers.ts';
import './matcher-types.ts';

export type { HistoryEvent } from '../formats/history/history.ts';
export { LabError, type LabErrorCode } from '../support/lab-error.ts';
export type { Fault, Plan } from '../formats/plan/plan.ts';
export type { PropertyResult } from '../check/property.ts';
export { askRules, type RuleAnswers, type RulesSettings } from './ask-rules.ts';
export { playSmallTest, type SmallTestResult } from './play-small-test.ts';
export type { InForce } from '../run/hand-conductor.ts';
export type { RunMatchers } from './matchers.ts';
export type { RunHistory } from './run-history.ts';
export { runPlan, type PlanSettings } from './run-plan.ts';
export { runWorkload, type WorkloadSettings } from './run-workload.ts';
export type { NodeSettings } from './settings.ts';
export { startCluster, type ClusterSettings } from './start-cluster.ts';
export type { PartitionOptions, Targets, TestCluster } from './test-cluster.ts';
