import { dueJobs, listJobs } from '../jobs/list-jobs.ts';
import type { Rubric } from '../rubric/rubric.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import type { Job, SubmissionProgress } from '../work/job.ts';

/** Returns the job with which grading would resume. */
export function firstDueJob(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): Job | undefined {
  const [job] = dueJobs(listJobs(rubric, submission), submission, () => progress);
  return job;
}
