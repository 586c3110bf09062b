import { dueJob } from '../jobs/due-job.ts';
import type { Graded } from '../rubric-tests/graded-parts.ts';
import type { Rubric } from '../rubric/rubric.ts';
import { jobKey, type Job, type JobProgress } from '../work/job.ts';

/** Returns the jobs that run after the build and the API checks, if they end as in `progress`. */
export function requiredJobs(rubric: Rubric, { submission, progress }: Graded): Job[] {
  const done = new Map<string, JobProgress>();
  const jobs: Job[] = [];
  for (let job; (job = dueJob(rubric, { submission, progress: done })) !== undefined;) {
    const result = progress.get(jobKey(job));
    if (result?.settled !== true) throw new Error(`${jobKey(job)} has no final outcome`);
    done.set(jobKey(job), result);
    jobs.push(job);
  }
  return jobs.filter(({ kind }) => kind !== 'prepare' && kind !== 'contract');
}
