/** Lists the jobs that grade a submission by a rubric with caps. None is left out because another has failed. */
import { hasScenariosThroughout } from '../rubric/counterexample-names.ts';
import { hasCheckpoints, type Item, type Part, type Rubric } from '../rubric/rubric.ts';
import { isAttempted, isCourse, isLabNode, type SubmissionRecord } from '../submission/submission.ts';
import { searchJobs, type Job, type SubmissionProgress } from '../work/job.ts';
import { featuresOf, missingFeatures, planJobs, testFor } from './item-jobs.ts';
import { runsPlans } from '../score/test-results.ts';
import { aimFor } from '../score/aimed-results.ts';

export interface Graded {
  readonly submission: SubmissionRecord;
  readonly progress: SubmissionProgress;
}

/** The HTTP API of a raft.go is the lab's own code, and its checks need real time. They count only if a part has nothing else. */
export function gradedItems({ items, points }: Part, submission: SubmissionRecord): readonly Item[] {
  const others = items.filter(({ kind }) => kind !== 'contract');
  return points !== undefined && isCourse(submission) && others.length > 0 ? others : items;
}

export function implementedParts({ parts }: Rubric, { submission, progress }: Graded): Part[] {
  return parts.filter(
    (part) => isAttempted(submission, part) && missingFeatures(part, progress).length === 0,
  );
}

const isSimulated = ({ progress }: Graded): boolean => progress.get('prepare')?.outcome.isSimulated === true;

/** Whether only the course's tests and counterexamples count. Call this once the submission is built. */
export function isGradedByHarm(rubric: Rubric, graded: Graded): boolean {
  return isCourse(graded.submission) && isSimulated(graded) && hasScenariosThroughout(rubric);
}

/** Returns the job after the build, which finds the features of the node. */
export function firstJob(
  rubric: Rubric,
  graded: Graded,
): Extract<Job, { kind: 'contract' | 'counterexamples' }> {
  return { kind: isGradedByHarm(rubric, graded) ? 'counterexamples' : 'contract' };
}

/** Call this once the features of the node are known. */
export function requiredJobs(rubric: Rubric, graded: Graded): Job[] {
  const { submission, progress } = graded;
  const parts = implementedParts(rubric, graded);
  const hasCases = parts.some(({ items }) =>
    items.some((item) => item.kind === 'rules' && item.questions.length > 0),
  );
  const jobs: Job[] = hasCases && featuresOf(progress).includes('rpc') ? [{ kind: 'rules' }] : [];
  if (isCourse(submission) && parts.some(({ courseTests }) => courseTests))
    jobs.push({ kind: 'skeleton-tests' });
  if (isGradedByHarm(rubric, graded))
    return aimFor(parts, progress).rules.length > 0 ? [...jobs, { kind: 'aimed' }] : jobs;
  if (isSimulated(graded) && parts.some(({ scenarios }) => scenarios)) jobs.push({ kind: 'counterexamples' });
  for (const part of parts.filter((each) => runsPlans(each, progress)))
    for (const test of part.items.map((item) => testFor(item, progress)))
      if (test?.kind === 'plan' && missingFeatures(test, progress).length === 0)
        jobs.push(...planJobs(part.name, test));
  return [...jobs, ...searchJobsOf(rubric, graded)];
}

/**
 * A search exercises all parts up to its own. So it is that of the last part before the first that is not attempted.
 * Each lab of the tutorial has its own.
 */
export function searchJobsOf(rubric: Rubric, graded: Graded): ReturnType<typeof searchJobs> {
  const { submission } = graded;
  if (isGradedByHarm(rubric, graded)) return [];
  const gap = rubric.parts.findIndex((part) => !isAttempted(submission, part));
  const parts = implementedParts(rubric, graded).filter(
    (each) => each.search && (gap < 0 || rubric.parts.indexOf(each) < gap),
  );
  const isVirtual = isSimulated(graded);
  // A raft.go has no server and no files of its own, which a real cluster would test.
  return parts
    .slice(hasCheckpoints(rubric) ? 0 : -1)
    .flatMap(searchJobs)
    .filter(({ kind }) =>
      kind === 'search' ? isVirtual || isLabNode(submission) : !(isVirtual && isCourse(submission)),
    );
}
