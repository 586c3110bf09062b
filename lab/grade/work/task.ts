/** A task of grading and its answer: plain data, which may travel to another machine. */
import { join } from 'node:path';
import type { ClusterKind } from '../../cluster/cluster.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { Calibration, Widening } from './calibration.ts';
import type { JobOutcome } from './job.ts';

export type ClusterWish = Exclude<ClusterKind, 'sim'>;

interface OfSubmission {
  readonly submission: SubmissionRecord;
  readonly cluster: ClusterWish;
  /** For the build, also on another machine that has to repeat it. */
  readonly buildSeconds: number;
}

export interface PlanTask extends OfSubmission {
  readonly kind: 'plan';
  readonly plan: Plan;
  readonly judgedBy: readonly string[];
  /** The run's folder, relative to the outputs. */
  readonly run: string;
  /** For the run's record: the command that shows it again, and the copy with which it will. */
  readonly replay: string;
  readonly replayedFrom: string;
  /** The command that plays the small test of a failure; undefined if none is to be made. */
  readonly again: string | undefined;
}

export type Task =
  /** `log`: the file for the build's output, relative to the outputs. */
  | ({ readonly kind: 'prepare'; readonly log: string } & OfSubmission)
  | ({ readonly kind: 'contract' } & OfSubmission)
  | ({ readonly kind: 'rules'; readonly questions: readonly string[] } & OfSubmission)
  | PlanTask;

/** The file for the output of a submission's build, relative to the outputs. */
export function buildLogOf(id: string): string {
  return join('submissions', id, 'build.log');
}

/** The small test of a failure, in the folder of its run. */
export const reproducerFile = 'small-test.json';

/** The folders of a task. */
export interface TaskFolders {
  /** The submission as it was handed in. */
  readonly source: string;
  /** The copy of the submission, which `prepare` makes and builds. */
  readonly copy: string;
  readonly outputs: string;
}

/** An order to a worker's process. */
export type Order =
  | { readonly kind: 'calibrate'; readonly cluster: ClusterWish; readonly runDirectory: string }
  | { readonly kind: 'task'; readonly task: Task; readonly places: TaskFolders; readonly widening: Widening };

export type WorkerAnswer =
  | { readonly kind: 'outcome'; readonly outcome: JobOutcome }
  | { readonly kind: 'calibration'; readonly calibration: Calibration }
  /** The task was given up, since the worker was told to stop. */
  | { readonly kind: 'stopped' }
  /** The lab itself failed. */
  | { readonly kind: 'failed'; readonly message: string };
