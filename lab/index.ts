/** The lab as a library: a plan, a run of it on a cluster, and its judgement. */
import './support/needs-node.ts';

export type { ClusterOptions, NodeSource } from './cluster/cluster.ts';
export type { CreateOwnCluster as CreateCluster, OwnCluster as Cluster } from './cluster/own-cluster.ts';
export { createDockerCluster } from './cluster/create-docker-cluster.ts';
export { createProcessCluster } from './cluster/process/process-cluster.ts';
export type { Adapter, AskedNode, Seat } from './cluster/adapters/adapter.ts';
export { adapterFor } from './cluster/adapters/systems.ts';
export type { HistoryEvent } from './formats/history/history.ts';
export { readHistory } from './formats/history/read-history.ts';
export { LabError, type LabErrorCode } from './support/lab-error.ts';
export { drawPlan, type PlanOptions } from './formats/plan/draw-plan.ts';
export type { Fault, Plan, Step } from './formats/plan/plan.ts';
export { readPlan } from './formats/plan/read-plan.ts';
export { run, type RunOutcome, type RunSettings } from './run/run.ts';
export type { PropertyResult } from './check/property.ts';
export { judge, type Judgement } from './check/verdict.ts';
