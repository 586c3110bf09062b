/** Grading tasks and their responses. They are plain data, so they can be sent to another machine. */
import { join } from 'node:path';
import type { ClusterKind } from '../../../cluster/cluster.ts';
import type { Feature } from '../../../formats/plan/features.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { Skeleton } from '../../raftgo/go-test/skeleton.ts';
import type { PartSearch } from '../rubric/rubric.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { Calibration, Widening } from './calibration.ts';
import type { Job } from './job.ts';
import type { JobOutcome } from './job-outcome.ts';
import type { Aim } from '../../../sim/counterexamples/aimed-search.ts';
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

export interface PlanTask extends TaskBase {
  readonly kind: 'plan';
  readonly plan: Plan;
  /** Undefined for the stage `cluster`, which is judged as in `verify`. */
  readonly judgedBy: readonly string[] | undefined;
  /** The run's folder, relative to the output folder. */
  readonly run: string;
  /** The command that replays the run. */
  readonly replay: string;
  /** The grader's copy of the submission, which a replay will use. */
  readonly replayedFrom: string;
}

export interface GradingSearchTask extends TaskBase, Pick<PlanTask, 'run' | 'replay'> {
  readonly kind: 'search';
  readonly search: PartSearch;
  readonly ignoredRules: readonly string[];
}

export interface ChecksTask extends TaskBase {
  /** Set if the rubric consists of checkpoints: the id of the first step that lists each check. */
  readonly steps?: Readonly<Record<string, string>>;
}

export interface RulesTask extends ChecksTask {
  readonly kind: 'rules';
  readonly questions: readonly string[];
  /** Set if no score depends on the results. What the simulator leaves open then stays open. */
  readonly isFeedback?: true;
  /** The features that the node lists. */
  readonly features?: readonly Feature[];
}

export type Task =
  /** `log` is the path of the build log, relative to the output folder. */
  | ({ readonly kind: 'prepare'; readonly log: string } & TaskBase)
  | ({ readonly kind: 'contract'; readonly checks: readonly string[] } & ChecksTask)
  | RulesTask
  | ({ readonly kind: 'aimed'; readonly aim: Aim } & TaskBase)
  | ({ readonly kind: 'counterexamples'; readonly tests: readonly string[] } & TaskBase)
  | ({ readonly kind: 'course-tests'; readonly pattern: string | undefined } & TaskBase)
  | ({
      readonly kind: 'skeleton-tests';
      readonly skeleton: Skeleton;
      readonly clock: GradingClock;
      readonly tests: readonly string[];
    } & TaskBase)
  | PlanTask
  | GradingSearchTask;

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
