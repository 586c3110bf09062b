import { dueJobs, listJobs } from '../jobs/list-jobs.ts';
import type { Graded } from '../jobs/required-jobs.ts';
import type { Rubric } from '../rubric/rubric.ts';
import type { SubmissionRecord } from '../submission/submission.ts';
import { jobKey, type Job, type JobProgress, type SubmissionProgress } from '../work/job.ts';

/** Returns the job with which grading would resume. */
export function firstDueJob(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): Job | undefined {
  const [job] = dueJobs(listJobs(rubric, submission), submission, () => progress);
  return job;
}

/** Returns the jobs that run after the build and the API checks, if they end as in `progress`. */
export function requiredJobs(rubric: Rubric, { submission, progress }: Graded): Job[] {
  const done = new Map<string, JobProgress>();
  const jobs: Job[] = [];
  for (const job of dueJobs(listJobs(rubric, submission), submission, () => done)) {
    const result = progress.get(jobKey(job));
    if (result?.settled !== true) throw new Error(`${jobKey(job)} has no final outcome`);
    done.set(jobKey(job), result);
    jobs.push(job);
  }
  return jobs.filter(({ kind }) => kind !== 'prepare' && kind !== 'contract');
}
