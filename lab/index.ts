/** The library API: generate or read a plan, run it on a cluster, and check the history. */
import './support/needs-node.ts';

export type { ClusterOptions, NodeSource } from './cluster/cluster.ts';
export type {
  CreateCustomCluster as CreateCluster,
  CustomCluster as Cluster,
} from './cluster/custom-cluster.ts';
export { createDockerCluster } from './hosts/create-docker-cluster.ts';
export { createProcessCluster } from './hosts/process/process-cluster.ts';
export type { FullAdapter as Adapter, LaunchSettings, NodeHandle } from './adapters/adapter.ts';
export { adapterFor, type BasicAdapter } from './adapters/public-loader.ts';
export type { HistoryEvent } from './formats/history/history.ts';
export { readHistory } from './formats/history/read-history.ts';
export { LabError, type LabErrorCode } from './support/lab-error.ts';
export { generatePlan, type PlanOptions } from './formats/plan/generate/generate-plan.ts';
export type { Fault, Plan, Step } from './formats/plan/plan.ts';
export { readPlan } from './formats/plan/read-plan.ts';
export { judge, run, type RunSettings } from './legacy/index.ts';
export type { RunOutcome } from './run/run.ts';
export type { ExportedJudgement as Judgement, ReleasedProperty as PropertyResult } from './check/released.ts';

// Former names of the exports, kept so that programs written for an earlier release still work.
export type {
  /** @deprecated Use `LaunchSettings`. */
  LaunchSettings as Seat,
  /** @deprecated Use `NodeHandle`. */
  NodeHandle as AskedNode,
} from './adapters/adapter.ts';
export {
  /** @deprecated Use `generatePlan`. */
  generatePlan as drawPlan,
} from './formats/plan/generate/generate-plan.ts';
