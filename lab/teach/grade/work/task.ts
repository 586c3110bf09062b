/** Grading tasks and their responses. They are plain data, so they can be sent to another machine. */
import { join } from 'node:path';
import type { ClusterKind } from '../../../cluster/cluster.ts';
import type { Skeleton } from '../../raftgo/go-test/skeleton.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { Calibration, Widening } from './calibration.ts';
import type { Job } from './job.ts';
import type { JobOutcome } from './job-outcome.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';

export type GradingCluster = Exclude<ClusterKind, 'sim'>;

/** A raft.go, a starter and the reference node can be graded in virtual time. All other nodes run in real time. */
export const clocks = ['virtual', 'real'] as const;
export type GradingClock = (typeof clocks)[number];

interface TaskBase {
  readonly submission: SubmissionRecord;
  readonly cluster: GradingCluster;
  /**
   * The time limit for building the submission. Every kind of task needs it, because a worker on another
   * machine may have to rebuild the submission's image.
   */
  readonly buildSeconds: number;
  /** Set if the key-value service beside the submission's Raft is graded. */
  readonly service?: ServiceApi;
  /** Set if the submission is graded in virtual time. */
  readonly simulation?: {
    /** Where a replay finds the node on the grader's machine: the submitted `raft.go`, or else the built copy. */
    readonly folder: string;
  };
}

/** Where a task stores its runs. */
interface RunFolder {
  /** The folder, relative to the output folder. */
  readonly run: string;
  /** The command that replays it. */
  readonly replay: string;
  /** The grader's copy of the submission, which a replay will use. */
  readonly replayedFrom: string;
}

type JobOf<Kind extends Job['kind']> = Extract<Job, { kind: Kind }>;

/** A job, with what a worker needs to know besides. */
export type Task = TaskBase &
  (
    | JobOf<'contract' | 'rules' | 'counterexamples' | 'aimed' | 'course-tests'>
    /** `log` is the path of the build log, relative to the output folder. */
    | (JobOf<'prepare'> & { readonly log: string })
    | (JobOf<'skeleton-tests'> & { readonly skeleton: Skeleton; readonly clock: GradingClock })
    | (JobOf<'plan' | 'search'> & RunFolder)
  );

/** Returns whether a task starts from the submitted files. All others need the built copy. */
export function readsSource({ kind }: Pick<Task | Job, 'kind'>): boolean {
  return kind === 'prepare' || kind === 'course-tests' || kind === 'skeleton-tests';
}

/** Returns the path of a submission's build log, relative to the output folder. */
export function buildLogOf(id: string): string {
  return join('submissions', id, 'build.log');
}

export interface TaskFolders {
  /** The original submission. */
  readonly source: string;
  /** The copy of the submission, which `prepare` creates and builds. */
  readonly copy: string;
  readonly outputs: string;
}

/** A request to a worker process. */
export type WorkerRequest =
  | { readonly kind: 'calibrate'; readonly cluster: GradingCluster; readonly runDirectory: string }
  | {
      readonly kind: 'task';
      readonly task: Task;
      readonly folders: TaskFolders;
      readonly widening: Widening;
    };

export type WorkerResponse =
  | { readonly kind: 'outcome'; readonly outcome: JobOutcome }
  | { readonly kind: 'calibration'; readonly calibration: Calibration }
  /** The task was aborted. */
  | { readonly kind: 'stopped' }
  /** The lab itself failed. */
  | { readonly kind: 'failed'; readonly message: string };
