/**
 * The interface for running tasks, either on this machine (`local-pool.ts`) or on other machines through a
 * queue.
 */
import type { Skip } from '../../../support/check-outcome.ts';
import type { GradingCluster, WorkerResponse, TaskFolders, Task } from './task.ts';

export interface WorkerPool extends AsyncDisposable {
  /**
   * Runs a task. A worker crash is returned as a result, not thrown. After the pool's signal is aborted,
   * tasks finish soon, most of them as `stopped`.
   * @param folders folders on the grader's machine. The task's inputs are read from them, and its outputs are
   * written to them before the promise resolves
   * @throws LabError if this machine cannot run any task
   */
  do(task: Task, folders: TaskFolders, scheduling: TaskScheduling): Promise<TaskResult>;
  /**
   * Returns why no worker can inject power cuts and disk faults. Returns undefined if some worker can, or if
   * that is not known yet.
   */
  whyNoDiskFaults(cluster: GradingCluster): Promise<Skip | undefined>;
  /** Returns the currently active workers. */
  workers(): readonly WorkerStatus[];
}

export interface TaskScheduling {
  /** The attempt number, starting at 1. */
  readonly attempt: number;
  /** The priority among waiting tasks, starting at 1. A lower rank goes first. */
  readonly rank: number;
  /** Receives what the task is doing, if it runs on this machine. */
  readonly onProgress?: (text: string) => void;
}

export interface TaskResult {
  readonly response: Exclude<WorkerResponse, { kind: 'calibration' }>;
  readonly ms: number;
  /** The worker that ran the task, and the factor by which it extended the time limits. */
  readonly by: { readonly worker: string; readonly widening: number };
  /**
   * Deletes the result from the queue. Call it only once the outcome is in the journal, so that a grader that
   * is killed before then can fetch the result again.
   */
  readonly forget?: () => Promise<void>;
}

export interface WorkerStatus {
  readonly name: string;
  readonly processes: number;
  readonly busy: number;
  /**
   * The result of measuring the worker's speed: the factor for its time limits, and a description. Undefined
   * until measured.
   */
  readonly measured: { readonly factor: number; readonly says: string } | undefined;
  /** The cluster kinds in which the worker cannot inject disk faults, with the reason. */
  readonly noDiskFaults?: Readonly<Partial<Record<GradingCluster, Skip>>>;
}
