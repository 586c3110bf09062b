/** The port behind which tasks are done: by this machine (`machine.ts`), or by others behind a queue. */
import type { Skip } from '../../support/check-outcome.ts';
import type { ClusterWish, WorkerAnswer, TaskFolders, Task } from './task.ts';

export interface Workforce extends AsyncDisposable {
  /**
   * Does a task, or sees to it that it is done. A worker that breaks down is an answer too. Once the
   * workforce's signal is aborted, tasks end soon, most of them `stopped`.
   * @param places the grader's folders: files are taken from there, and lie there when this resolves
   * @throws LabError if this machine can do no task at all
   */
  do(task: Task, places: TaskFolders, turn: TaskTurn): Promise<TaskResult>;
  /** Undefined if a worker can inject power cuts and disk faults, or if that is not known yet. */
  whyNoDiskFaults(cluster: ClusterWish): Promise<Skip | undefined>;
  /** The workers that are at work now. */
  workers(): readonly WorkerNote[];
}

export interface TaskTurn {
  /** Which attempt at the task it is, from 1. */
  readonly attempt: number;
  /** Of two tasks that wait, the one with the lower rank goes first: from 1. */
  readonly rank: number;
}

export interface TaskResult {
  readonly answer: Exclude<WorkerAnswer, { kind: 'calibration' }>;
  readonly ms: number;
  /** The worker, and by how much it widened its time limits, since its machine is slow. */
  readonly by: { readonly worker: string; readonly widening: number };
  /** To be called when the outcome is kept: until then it can be had again. */
  readonly forget?: () => Promise<void>;
}

export interface WorkerNote {
  readonly name: string;
  readonly processes: number;
  readonly busy: number;
  /** The worker's calibration with the lab's own node; undefined before that. */
  readonly measured: { readonly factor: number; readonly says: string } | undefined;
  /** The kinds of cluster in which it has found that it cannot inject disk faults. */
  readonly noDiskFaults?: Readonly<Partial<Record<ClusterWish, Skip>>>;
}
