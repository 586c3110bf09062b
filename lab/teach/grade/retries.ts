/** Chooses the jobs to repeat for the points that a grade leaves open, because they were inconclusive or skipped. */
import { jobAttemptsMax } from '../../support/overload.ts';
import { selectsCheck } from './rubric/item-selection.ts';
import type { Item, Rubric } from './rubric/rubric.ts';
import { gradeOf } from './score/grade.ts';
import { planJobs, testFor } from './jobs/item-jobs.ts';
import { listJobs } from './jobs/list-jobs.ts';
import { isGradedByHarm, searchJobsOf } from './jobs/required-jobs.ts';
import type { SubmissionRecord } from './submission/submission.ts';
import { isOpen } from './work/attempts.ts';
import { jobKey, type Job, type SubmissionProgress } from './work/job.ts';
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
  submission: SubmissionRecord,
  progress: SubmissionProgress,
  { attemptsMade, hasDiskFaults }: RetryBudget,
): Job | undefined {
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

  const blocked = listJobs(rubric, submission).find(({ job }) =>
    isMachineFault(progress.get(jobKey(job))?.outcome),
  );
  if (blocked !== undefined) return isRepeated(blocked.job) ? blocked.job : undefined;

  const basic = (
    [{ kind: 'prepare' }, { kind: 'contract' }, { kind: 'counterexamples' }, { kind: 'aimed' }] as const
  ).find(isRepeated);
  if (basic !== undefined) return basic;

  const tests = ungradedTests(rubric, submission, progress);
  if (
    openChecks('contract').some(({ check, section }) =>
      tests.some(({ test }) => selectsCheck(test, check, section)),
    )
  )
    return { kind: 'contract' };

  const cases = tests.flatMap(({ test }) => (test.kind === 'rules' ? test.questions : []));
  if (cases.length > 0 && isRepeated({ kind: 'rules' })) return { kind: 'rules' };
  // With caps or deductions, an item may have been graded without the test cases that need disk faults.
  const only = (isGradedByHarm(rubric, { submission, progress }) ? [] : openChecks('rules'))
    .filter(
      ({ check, skipped }) =>
        cases.includes(check) || ((rubric.caps ?? rubric.deductions) && skipped?.lacks) !== undefined,
    )
    .map(({ check }) => check);
  if (only.length > 0) return { kind: 'rules', only };

  const courseTests = openChecks('skeleton-tests').map(({ check }) => check);
  if (courseTests.length > 0) return { kind: 'skeleton-tests', only: courseTests };

  const others: Job[] = [{ kind: 'skeleton-tests' }, ...searchJobsOf(rubric, { submission, progress })];
  return [
    ...tests.flatMap(({ part, test }) => (test.kind === 'plan' ? planJobs(part, test) : [])),
    ...others.filter((job) => progress.get(jobKey(job))?.outcome.verdict === 'undecided'),
  ].find(isRepeated);
}

/**
 * Returns the tests that must run to grade the remaining rubric items. An item that has lost all its points
 * counts as graded, even if its other checks were inconclusive.
 */
function ungradedTests(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): { readonly part: string; readonly test: Item }[] {
  if (progress.get('contract')?.outcome.verdict !== 'examined') return [];
  if (isGradedByHarm(rubric, { submission, progress })) return [];
  const { parts } = gradeOf(rubric, submission, progress);
  return rubric.parts.flatMap(({ name, items }, at) => {
    const ungraded =
      parts[at]?.items.filter(({ maximum, points }) => maximum < points).map((item) => item.name) ?? [];
    const tests = items
      .filter((item) => (rubric.caps ? ungraded.length > 0 : ungraded.includes(item.name)))
      .flatMap((item) => testFor(item, progress) ?? []);
    return tests.map((test) => ({ part: name, test }));
  });
}
