/** Turns a job into a task, which has everything that a worker on another machine needs. */
import { join } from 'node:path';
import { nodesElectLeader, nodesStart } from '../conformance/api/checks/start.ts';
import type { Starter } from '../conformance/runner/node-profiles.ts';
import { features } from '../formats/history/features.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { Skeleton } from '../raftgo/go-test/skeleton.ts';
import { runReproducer } from '../stages/cluster-stage.ts';
import { casesNamed } from '../stages/selection/selection.ts';
import { labCommand, replayCommand } from '../support/lab-command.ts';
import { shellWord } from '../support/shell-word.ts';
import { isCourse } from './disk-fault-items.ts';
import { apiChecksOf } from './rubric/item-selection.ts';
import { caseNamesOf, itemFileName, type Rubric, type Search } from './rubric/rubric.ts';
import { clusterPlan } from './rubric/search-plans.ts';
import { featuresOf } from './score/item-jobs.ts';
import { gradedItems, implementedParts } from './score/required-jobs.ts';
import type { Submission } from './submission/submission.ts';
import { jobKey, type Job, type SubmissionProgress } from './work/job.ts';
import { buildLogOf, type GradingClock, type GradingCluster, type PlanTask, type Task } from './work/task.ts';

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
  const { id, digest, manifest } = submission;
  const about = {
    submission: { id, digest, manifest },
    cluster,
    buildSeconds: rubric.buildSeconds,
    ...(clock === 'virtual' && simulationOf(submission, progress)),
  };
  const parts = implementedParts(rubric, { submission, progress });
  const stored = (folder: string): Pick<PlanTask, 'run' | 'replay'> => {
    const run = join('submissions', id, 'runs', folder);
    return { run, replay: replayCommand(join(out, run)) };
  };
  const planTask = (plan: Plan, judgedBy: PlanTask['judgedBy'], folder: string): PlanTask => {
    const { run, replay } = stored(folder);
    // Only a submission's first failure is shrunk to a reproducer, because shrinking takes half a minute
    // and the student should fix that failure first.
    const hasFailed = [...progress.values()].some(({ outcome }) => outcome.verdict === 'fail');
    // Shrinking uses the test cases of later steps.
    const again =
      hasFailed || hasCheckpoints(rubric) ? undefined : replayCommand(join(out, run, runReproducer));
    return { kind: 'plan', plan, judgedBy, run, replay, replayedFrom: copy, again, ...about };
  };
  switch (job.kind) {
    case 'prepare':
      return { kind: 'prepare', log: buildLogOf(id), ...about };
    case 'contract':
      return { kind: 'contract', checks: apiChecksFor(rubric, submission), ...about };
    case 'course-tests':
      return { ...job, ...about };
    case 'skeleton-tests': {
      if (skeleton === undefined) throw new TypeError('the skeleton of the rubric is missing');
      const tests = job.only ?? parts.flatMap(({ courseTests = [] }) => courseTests);
      return { kind: job.kind, skeleton, tests, clock, ...about };
    }
    case 'rules': {
      const names = job.only ?? caseNamesOf(rubric.caps ? { parts } : rubric);
      return { kind: 'rules', questions: names, ...starterOf(rubric, submission, progress), ...about };
    }
    case 'search': {
      const cases = progress.get('rules')?.outcome;
      const ignoredRules = cases?.verdict === 'examined' ? (cases.harmlessRules ?? []) : [];
      return {
        kind: 'search',
        search: fitted(job.search, progress),
        ignoredRules,
        ...stored(`${job.part}-search`),
        ...about,
      };
    }
    case 'cluster':
      return planTask(
        clusterPlan(fitted(job.search, progress), job.seed),
        undefined,
        `${job.part}_cluster-${job.seed}`,
      );
    case 'plan': {
      const part = rubric.parts.find(({ name }) => name === job.part);
      if (part === undefined) throw new TypeError(`${jobKey(job)} is not in the rubric`);
      return planTask(
        job.plan,
        part.judgedBy,
        `${itemFileName(rubric.parts, job.part, job.item)}-${job.plan.seed}`,
      );
    }
  }
}

function apiChecksFor({ parts, caps }: Rubric, submission: Submission): string[] {
  const selected = parts.flatMap((part) => gradedItems(part, submission)).flatMap(apiChecksOf);
  // The grade of a raft.go must not depend on an election in real time.
  const essential = caps && isCourse(submission) ? [nodesStart] : [nodesStart, nodesElectLeader];
  return [...essential, ...selected].map(({ name }) => name);
}

function hasCheckpoints({ parts }: Rubric): boolean {
  return parts.some(({ items }) => items.some(({ checkpoint }) => checkpoint !== undefined));
}

/** An unfinished starter is tested as in `verify --step`. */
function starterOf(
  rubric: Rubric,
  { manifest }: Submission,
  progress: SubmissionProgress,
): { starter?: Starter } {
  const isEarly =
    hasCheckpoints(rubric) || casesNamed(caseNamesOf(rubric)).every(({ withoutWrites }) => withoutWrites);
  if (!isEarly || 'problem' in manifest || manifest.steps !== true) return {};
  return { starter: { features: features.filter((feature) => featuresOf(progress).includes(feature)) } };
}

/** A feature that the node lacks needs no restriction, and each seed then gives the same run as in `verify`. */
function fitted(search: Search, progress: SubmissionProgress): Search {
  return {
    ...search,
    without: search.without.filter((each) => ['restarts', ...featuresOf(progress)].includes(each)),
  };
}

function simulationOf(
  { manifest, directory }: Submission,
  progress: SubmissionProgress,
): Pick<Task, 'simulation'> {
  if ('problem' in manifest || manifest.course === undefined) return {};
  // A submission whose first build fell back to real time stays there, even if it is rebuilt elsewhere.
  if (progress.get('prepare')?.outcome.whyRealTime !== undefined) return {};
  const folder = join(directory, manifest.course);
  return {
    simulation: { folder, replayCase: `${labCommand} verify --course ${shellWord(folder)} --only` },
  };
}
