/** Chooses the jobs to repeat for the points that a grade leaves open, because they were inconclusive or skipped. */
import { jobAttemptsMax } from '../../support/overload.ts';
import { listJobs } from './jobs/due-job.ts';
import { isGradedByHarm, type Graded } from './rubric-tests/graded-parts.ts';
import { testFor } from './rubric-tests/item-tests.ts';
import { selectsCheck } from './rubric/api-checks.ts';
import type { Item, Rubric } from './rubric/rubric.ts';
import { gradeOf, itemsOf } from './score/grade.ts';
import { isOpen } from './work/attempts.ts';
import { jobKey, type Job } from './work/job.ts';
import { isMachineFault, type JobSkip } from './work/job-outcome.ts';

export interface RetryBudget {
  /**
   * The number of attempts made by this invocation of the grader, by job key. Attempts of earlier invocations
   * do not count, because the machine may have been fixed since.
   */
  readonly attemptsMade: ReadonlyMap<string, number>;
  readonly hasDiskFaults: boolean;
}

/** Returns the next job to retry. Call it once no listed job is due. */
export function nextRetry(
  rubric: Rubric,
  graded: Graded,
  { attemptsMade, hasDiskFaults }: RetryBudget,
): Job | undefined {
  const { progress } = graded;
  /**
   * A job that was skipped for lack of disk faults is retried once, and only if disk faults are now
   * available. Any other job gets up to `jobAttemptsMax` attempts, because its problem may be temporary.
   */
  const shouldRetry = (key: string, skipped: JobSkip | undefined): boolean =>
    skipped?.lacks === undefined
      ? (attemptsMade.get(key) ?? 0) < jobAttemptsMax
      : hasDiskFaults && !attemptsMade.has(key);

  const isRepeated = (job: Job): boolean => {
    const outcome = progress.get(jobKey(job))?.outcome;
    if (outcome?.verdict === 'skipped') return shouldRetry(jobKey(job), outcome.skipped);
    return outcome?.verdict === 'undecided' && outcome.cause === 'lab' && shouldRetry(jobKey(job), undefined);
  };

  const openChecks = (key: 'contract' | 'rules' | 'skeleton-tests') => {
    const outcome = progress.get(key)?.outcome;
    const checks = outcome?.verdict === 'examined' ? outcome.checks : [];
    return checks.filter((check) => isOpen(check) && shouldRetry(key, check.skipped));
  };

  const jobs = listJobs(rubric, graded);
  const blocked = jobs.find((job) => isMachineFault(progress.get(jobKey(job))?.outcome));
  if (blocked !== undefined) return isRepeated(blocked) ? blocked : undefined;

  const items = ungradedItems(rubric, graded);
  const cases = items.flatMap(({ test }) => (test.kind === 'rules' ? test.cases : []));
  const isUndecided = (job: Job): boolean =>
    progress.get(jobKey(job))?.outcome.verdict === 'undecided' && isRepeated(job);

  /** Returns what to repeat of a job: all of it, its open checks, or nothing. */
  const retryOf = (job: Job): Job | false => {
    switch (job.kind) {
      case 'contract': {
        const isAtStake = openChecks(job.kind).some(({ check, section }) =>
          items.some(({ test }) => selectsCheck(test, check, section)),
        );
        return (isRepeated(job) || isAtStake) && job;
      }
      case 'rules': {
        if (job.isFeedback) return false;
        if (cases.length > 0 && isRepeated(job)) return job;
        // A part may have been graded without the test cases that need disk faults.
        const open = openChecks(job.kind).filter(
          ({ check, skipped }) => cases.includes(check) || skipped?.lacks,
        );
        return open.length > 0 && { ...job, cases: open.map(({ check }) => check) };
      }
      case 'skeleton-tests': {
        const tests = openChecks(job.kind).map(({ check }) => check);
        return tests.length > 0 ? { ...job, tests } : isUndecided(job) && job;
      }
      case 'search':
        return isUndecided(job) && job;
      case 'plan': {
        if (job.item === undefined) return isUndecided(job) && job;
        const isAtStake = items.some(({ part, test }) => part === job.part && test.name === job.item);
        return isAtStake && isRepeated(job) && job;
      }
      case 'prepare':
      case 'counterexamples':
      case 'aimed':
      case 'course-tests':
        return isRepeated(job) && job;
    }
  };
  return jobs.map(retryOf).find((job) => job !== false);
}

/** Returns what grades the items of the parts that have no score. */
function ungradedItems(rubric: Rubric, graded: Graded): { readonly part: string; readonly test: Item }[] {
  const { submission, progress } = graded;
  if (progress.get('contract')?.outcome.verdict !== 'examined' || isGradedByHarm(rubric, graded)) return [];
  const scores = itemsOf(gradeOf(rubric, submission, progress));
  return rubric.parts
    .filter(({ points }, at) => scores[at]?.maximum !== points)
    .flatMap(({ name, items }) =>
      items.flatMap((item) => testFor(item, progress) ?? []).map((test) => ({ part: name, test })),
    );
}
