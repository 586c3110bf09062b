/** Turns a job into a task, which has everything that a worker on another machine needs. */
import { join } from 'node:path';
import { nodesElectLeader, nodesStart } from '../../../conformance/api/checks/start.ts';
import { features } from '../../../formats/plan/features.ts';
import { loadPlan } from '../../../legacy/graded-plans/load-plan.ts';
import type { Plan } from '../../../formats/plan/plan.ts';
import type { Skeleton } from '../../raftgo/go-test/skeleton.ts';
import { clusterPlan } from '../../../legacy/graded-plans/cluster-plan.ts';
import { replayCommand } from '../../../support/lab-command.ts';
import { counterexampleNames } from '../rubric/counterexample-names.ts';
import { apiChecksOf } from '../rubric/item-selection.ts';
import {
  caseNamesOf,
  fittedSearch,
  hasCheckpoints,
  itemFileName,
  stepOf,
  type Rubric,
} from '../rubric/rubric.ts';
import { featuresOf } from './item-jobs.ts';
import { gradedItems, implementedParts, isGradedByHarm } from './required-jobs.ts';
import {
  isAttempted,
  isCourse,
  isLabNode,
  isSimulatedStarter,
  type Submission,
} from '../submission/submission.ts';
import { jobKey, plumbingIn, type Job, type SubmissionProgress } from '../work/job.ts';
import {
  buildLogOf,
  type ChecksTask,
  type GradingClock,
  type GradingCluster,
  type PlanTask,
  type Task,
} from '../work/task.ts';
import { aimFor } from './aim.ts';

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
  const parts = implementedParts(rubric, { submission, progress });
  const stored = (folder: string): Pick<PlanTask, 'run' | 'replay'> => {
    const run = join('submissions', id, 'runs', folder);
    return { run, replay: replayCommand(join(out, run)) };
  };
  const planTask = (plan: Plan, judgedBy: PlanTask['judgedBy'], folder: string): PlanTask => ({
    kind: 'plan',
    plan,
    judgedBy,
    ...stored(folder),
    replayedFrom: copy,
    ...about,
  });
  switch (job.kind) {
    case 'prepare':
      return { kind: 'prepare', log: buildLogOf(id), ...about };
    case 'contract':
      return { kind: 'contract', checks: apiChecksFor(rubric, submission), ...stepsOf(rubric), ...about };
    case 'course-tests':
      return { ...job, ...about };
    case 'skeleton-tests': {
      if (skeleton === undefined) throw new TypeError('the skeleton of the rubric is missing');
      const tests = job.only ?? parts.flatMap(({ courseTests = [] }) => courseTests);
      return { kind: job.kind, skeleton, tests, clock, ...about };
    }
    case 'counterexamples': {
      const attempted = rubric.parts.filter((part) => isAttempted(submission, part));
      return { ...job, tests: attempted.flatMap((part) => counterexampleNames(rubric, part)), ...about };
    }
    case 'aimed':
      return { ...job, aim: aimFor(parts, progress), ...about };
    case 'rules': {
      const names = job.only ?? caseNamesOf(rubric.caps ? { parts } : rubric);
      const listed = features.filter((feature) => featuresOf(progress).includes(feature));
      const purpose = isGradedByHarm(rubric, { submission, progress }) && { isFeedback: true as const };
      return { kind: 'rules', questions: names, features: listed, ...purpose, ...stepsOf(rubric), ...about };
    }
    case 'search': {
      const cases = progress.get('rules')?.outcome;
      const ignoredRules = cases?.verdict === 'examined' ? (cases.harmlessRules ?? []) : [];
      return {
        kind: 'search',
        search: hasCheckpoints(rubric) ? job.search : fittedSearch(job.search, featuresOf(progress)),
        ignoredRules,
        ...stored(`${job.part}-search`),
        ...about,
      };
    }
    case 'cluster':
      return planTask(
        (hasSearchedStarter(job, progress) ? loadPlan : clusterPlan)(
          fittedSearch(job.search, featuresOf(progress)),
          job.seed,
        ),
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

/** The server and the files of a starter are the lab's. So after a search, only a heavy load is left to try. */
function hasSearchedStarter(
  { part, search }: Extract<Job, { kind: 'cluster' }>,
  progress: SubmissionProgress,
): boolean {
  const verdict = progress.get(jobKey({ kind: 'search', part, search }))?.outcome.verdict;
  return plumbingIn(progress) !== undefined && (verdict === 'pass' || verdict === 'fail');
}

function apiChecksFor({ parts, caps }: Rubric, submission: Submission): string[] {
  const selected = parts.flatMap((part) => gradedItems(part, submission)).flatMap(apiChecksOf);
  // The grade of a raft.go must not depend on an election in real time.
  const essential = caps && isCourse(submission) ? [nodesStart] : [nodesStart, nodesElectLeader];
  return [...essential, ...selected].map(({ name }) => name);
}

function stepsOf(rubric: Rubric): Pick<ChecksTask, 'steps'> {
  const listed = rubric.parts
    .flatMap(({ items }) => items)
    .flatMap((item) => {
      const names = item.kind === 'rules' ? item.questions : apiChecksOf(item).map(({ name }) => name);
      return names.map((name) => [name, stepOf(item) ?? ''] as const);
    });
  return hasCheckpoints(rubric) ? { steps: Object.fromEntries(listed.toReversed()) } : {};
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
