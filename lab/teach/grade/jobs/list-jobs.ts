/** Lists the jobs of a submission before any has run. The list depends only on the rubric and the submission. */
import { caseNamesOf, type Item, type Part, type Rubric } from '../rubric/rubric.ts';
import { isAttempted, isCourse, type SubmissionRecord } from '../submission/submission.ts';
import {
  finalOutcome,
  jobKey,
  searchJobs,
  type Job,
  type JobProgress,
  type SubmissionProgress,
} from '../work/job.ts';
import { aimFor } from './aim.ts';
import { findBlocker } from './blocker.ts';
import { featuresOf, missingFeatures, planJobs, runsPlans, testFor } from './item-jobs.ts';
import { implementedParts, isGradedByHarm, isSimulated, searchJobsOf } from './required-jobs.ts';

/** A job can be listed for several reasons, but runs once. */
export interface ListedJob {
  readonly job: Job;
  /** The keys of the earlier jobs whose results decide whether this one is needed. */
  readonly dependsOn?: readonly string[];
  /** Gets only those results. Without it, the job is always needed. */
  readonly isNeeded?: (results: SubmissionProgress) => boolean;
}

/** The build, which chooses the clock, and the two jobs of which one finds the node's features. */
const setUp = ['prepare', 'contract', 'counterexamples'];

/** Returns the jobs in the order in which they run. */
export function listJobs(rubric: Rubric, submission: SubmissionRecord): ListedJob[] {
  return [{ job: { kind: 'prepare' } }, ...listTestJobs(rubric, submission)];
}

/** Returns the jobs after the build. */
export function listTestJobs(rubric: Rubric, submission: SubmissionRecord): ListedJob[] {
  const attempted = rubric.parts.filter((part) => isAttempted(submission, part));
  if (rubric.caps !== undefined) return jobsWithCaps(rubric, attempted, submission);
  const ofItems = attempted.flatMap((part) => part.items.flatMap((item) => jobsWithoutCaps(part, item)));
  return [{ job: { kind: 'contract' } }, ...ofItems];
}

/** Walks the list, and yields each job for as long as it is due. A blocker, such as a failed build, ends the list. */
export function* dueJobs(
  list: readonly ListedJob[],
  submission: SubmissionRecord,
  progress: () => SubmissionProgress,
): Generator<Job, void> {
  let results = progress();
  for (const listed of list)
    while (findBlocker(submission, results) === undefined && isDue(listed, results)) {
      yield listed.job;
      results = progress();
    }
}

/** Whether the job is needed and has no final outcome. That holds only if no earlier job is due. */
export function isDue({ job, dependsOn = [], isNeeded }: ListedJob, progress: SubmissionProgress): boolean {
  if (finalOutcome(progress, jobKey(job)) !== undefined) return false;
  const results = new Map<string, JobProgress>();
  for (const key of dependsOn) {
    const result = progress.get(key);
    if (result !== undefined) results.set(key, result);
  }
  return isNeeded?.(results) ?? true;
}

/** Any test can set a cap, so none is left out because another has failed. */
function jobsWithCaps(rubric: Rubric, attempted: readonly Part[], submission: SubmissionRecord): ListedJob[] {
  const isByHarm = (progress: SubmissionProgress): boolean =>
    isGradedByHarm(rubric, { submission, progress });
  const parts = (progress: SubmissionProgress): Part[] => implementedParts(rubric, { submission, progress });
  const plans = attempted.flatMap((part) =>
    part.items.flatMap((item) =>
      planJobsOf(part, item).map((job): ListedJob => ({
        job,
        dependsOn: [...setUp, 'rules', 'skeleton-tests'],
        isNeeded: (results) =>
          !isByHarm(results) &&
          parts(results).includes(part) &&
          runsPlans(part, results) &&
          isTestedBy('plan', item, results),
      })),
    ),
  );
  const searches = attempted.flatMap(searchJobs).map((job): ListedJob => ({
    job,
    dependsOn: setUp,
    isNeeded: (progress) => searchJobsOf(rubric, { submission, progress }).map(jobKey).includes(jobKey(job)),
  }));
  return [
    { job: { kind: 'contract' }, dependsOn: ['prepare'], isNeeded: (results) => !isByHarm(results) },
    { job: { kind: 'counterexamples' }, dependsOn: ['prepare'], isNeeded: isByHarm },
    {
      job: { kind: 'rules' },
      dependsOn: setUp,
      isNeeded: (results) =>
        featuresOf(results).includes('rpc') && caseNamesOf({ parts: parts(results) }).length > 0,
    },
    {
      job: { kind: 'skeleton-tests' },
      dependsOn: setUp,
      isNeeded: (results) => isCourse(submission) && parts(results).some(({ courseTests }) => courseTests),
    },
    {
      job: { kind: 'aimed' },
      dependsOn: [...setUp, 'rules'],
      isNeeded: (results) => isByHarm(results) && aimFor(parts(results), results).rules.length > 0,
    },
    {
      job: { kind: 'counterexamples' },
      dependsOn: ['prepare', 'contract'],
      isNeeded: (results) => isSimulated(results) && parts(results).some(({ scenarios }) => scenarios),
    },
    ...plans,
    ...searches,
  ];
}

/** One failed run decides its item, so a seed runs only if no earlier one has failed. */
function jobsWithoutCaps(part: Part, item: Item): ListedJob[] {
  const runs = planJobsOf(part, item).map((job, at, all): ListedJob => {
    const earlier = all.slice(0, at).map(jobKey);
    return {
      job,
      dependsOn: ['contract', ...(item.kind === 'rules' ? ['rules'] : []), ...earlier],
      isNeeded: (results) =>
        isTestedBy('plan', item, results) && !earlier.some((key) => hasFailed(key, results)),
    };
  });
  if (item.kind !== 'rules' || item.questions.length === 0) return runs;
  return [
    {
      job: { kind: 'rules' },
      dependsOn: ['contract'],
      isNeeded: (results) => isTestedBy('rules', item, results),
    },
    ...runs,
  ];
}

function planJobsOf(part: Part, item: Item): Job[] {
  const test = item.kind === 'rules' ? item.otherwise : item;
  return test?.kind === 'plan' ? planJobs(part.name, test) : [];
}

function isTestedBy(kind: 'plan' | 'rules', item: Item, results: SubmissionProgress): boolean {
  const test = testFor(item, results);
  return test?.kind === kind && missingFeatures(test, results).length === 0;
}

function hasFailed(job: string, results: SubmissionProgress): boolean {
  const outcome = finalOutcome(results, job);
  return outcome?.verdict === 'fail' || (outcome?.verdict === 'undecided' && outcome.cause === 'node');
}
