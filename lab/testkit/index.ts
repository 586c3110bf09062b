/**
 * The API for users' tests, for any test runner: start a cluster, inject faults from the test or from a plan,
 * and check the history.
 */
import '../support/needs-node.ts';

export {
  assertLinearizable,
  assertOneLeaderPerTerm,
  assertPassed,
  assertRecoversWithin,
  replayReproducer,
  runConformanceTests,
  runPlan,
  runScenario,
  runWorkload,
  startCluster,
  verify,
} from './functions.ts';
export { matchers, type RunMatchers } from './matchers.ts';
export type { HistoryEvent, Status } from '../formats/history/history.ts';
export { LabError, type LabErrorCode } from '../support/lab-error.ts';
export type { Fault, Plan } from '../formats/plan/plan.ts';
export type { PropertyJson as PropertyResult } from '../results/report/check-json.ts';
export type { ConformanceResults, ReproducerResult } from './case-results.ts';
export type { ConformanceSettings } from './run-conformance-tests.ts';
export type { ActiveFault } from '../run/manual-driver.ts';
export type { ScenarioResult } from './run-scenario.ts';
export { PreconditionError, type ScriptedScenario as Scenario } from './scenario.ts';
export { scenarios } from './scenarios/index.ts';
export type { CasResult, ClientOptions, ReadResult, TestClient, WriteResult } from './test-client.ts';
export type { WaitOptions } from './wait-for.ts';
export type { RunHistory } from './run-history.ts';
export type { PlanSettings } from './run-plan.ts';
export type { WorkloadSettings } from './run-workload.ts';
export type { NodeSettings } from './settings.ts';
export type { ClusterSettings } from './start-cluster.ts';
export type { PartitionOptions, Targets, TestCluster } from './test-cluster.ts';
export type { VerifyResult, VerifySettings } from './verify.ts';
export type { Workload, WorkloadOptions, WorkloadRun, WorkloadViolation } from '@raft-lab/workloads';
