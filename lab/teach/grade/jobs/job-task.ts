/** Turns a job into a task, which has everything that a worker on another machine needs. */
import { join } from 'node:path';
import { replayCommand } from '../../../support/lab-command.ts';
import type { Skeleton } from '../../raftgo/go-test/skeleton.ts';
import type { PlanTest, SearchTest } from '../rubric-tests/rubric-test.ts';
import { itemFileName, type Rubric } from '../rubric/rubric.ts';
import { isLabNode, isSimulatedStarter, type Submission } from '../submission/submission.ts';
import { plumbingIn, type Job, type SubmissionProgress } from '../work/job.ts';
import { buildLogOf, type GradingClock, type GradingCluster, type Task } from '../work/task.ts';

export interface TaskSettings {
  readonly skeleton?: Skeleton | undefined;
  readonly rubric: Rubric;
  readonly cluster: GradingCluster;
  /** Real time by default. */
  readonly clock?: GradingClock;
  /** The output folder. */
  readonly out: string;
}

export function taskOf(
  { out, cluster, clock = 'real', rubric, skeleton }: TaskSettings,
  submission: Submission,
  progress: SubmissionProgress,
  job: Job,
  copy: string,
): Task {
  const { id, digest } = submission;
  const { manifest } = job.kind === 'prepare' ? submission : (plumbingIn(progress) ?? submission);
  const about = {
    submission: { id, digest, manifest },
    cluster,
    buildSeconds: rubric.buildSeconds,
    ...(rubric.service && { service: rubric.service }),
    ...(clock === 'virtual' && simulationOf(submission, progress, copy)),
  };
  if (job.kind === 'prepare') return { ...job, log: buildLogOf(id), ...about };
  if (job.kind === 'skeleton-tests') {
    if (skeleton === undefined) throw new TypeError('the skeleton of the rubric is missing');
    return { ...job, skeleton, clock, ...about };
  }
  if (job.kind !== 'plan' && job.kind !== 'search') return { ...job, ...about };
  const run = join('submissions', id, 'runs', folderOf(rubric, job));
  return { ...job, run, replay: replayCommand(join(out, run)), replayedFrom: copy, ...about };
}

function folderOf({ parts }: Rubric, test: PlanTest | SearchTest): string {
  if (test.kind === 'search') return `${test.part}-search`;
  const { part, item, plan } = test;
  return `${item === undefined ? `${part}_cluster` : itemFileName(parts, part, item)}-${plan.seed}`;
}

function simulationOf(
  submission: Submission,
  progress: SubmissionProgress,
  copy: string,
): Pick<Task, 'simulation'> {
  const { manifest, directory } = submission;
  if (isLabNode(submission)) return { simulation: { folder: copy } };
  const build = progress.get('prepare')?.outcome;
  // A submission that was first built for real time stays there, even if it is rebuilt elsewhere.
  if ('problem' in manifest || build?.whyRealTime !== undefined) return {};
  if (manifest.course === undefined) {
    const isReal = build?.verdict === 'pass' && build.isSimulated !== true;
    return isSimulatedStarter(submission) && !isReal ? { simulation: { folder: copy } } : {};
  }
  return { simulation: { folder: join(directory, manifest.course) } };
}
