/** The jobs of a submission are its build and the tests of its rubric. */
import { listTests } from '../rubric-tests/list-tests.ts';
import type { Graded } from '../rubric-tests/graded-parts.ts';
import type { Rubric } from '../rubric/rubric.ts';
import { finalOutcome, jobKey, type Job } from '../work/job.ts';
import { findBlocker } from './blocker.ts';

export function listJobs(rubric: Rubric, graded: Graded): Job[] {
  return [{ kind: 'prepare' }, ...listTests(rubric, graded)];
}

/** Returns the first job without a final outcome. A blocker, such as a failed build, ends the list. */
export function dueJob(rubric: Rubric, graded: Graded): Job | undefined {
  const { submission, progress } = graded;
  if (findBlocker(submission, progress) !== undefined) return undefined;
  return listJobs(rubric, graded).find((job) => finalOutcome(progress, jobKey(job)) === undefined);
}
