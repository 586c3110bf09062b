/**
 * A job is the smallest unit of grading. Its outcome is stored in the journal, and a conclusive job is never
 * rerun.
 */
import type { RubricTest } from '../rubric-tests/rubric-test.ts';
import type { JobCheck, JobEvidence, JobOutcome } from './job-outcome.ts';

export type Job =
  /** Copies the submission and builds it. */
  | { readonly kind: 'prepare' }
  | RubricTest
  /** Runs the submitted tests of the course that match `pattern`. They only ever mark a grade for review. */
  | { readonly kind: 'course-tests'; readonly pattern: string | undefined };

export function jobKey(job: Job): string {
  if (job.kind === 'search') return searchKey(job.part);
  return job.kind === 'plan' ? runKey(job.part, job.item, job.plan.seed) : job.kind;
}

export const searchKey = (part: string): string => `${part}/search`;

export function runKey(part: string, item: string | undefined, seed: number): string {
  return item === undefined ? `${part}/cluster-${seed}` : `${part}/${item}/${seed}`;
}

export interface JobProgress {
  readonly outcome: JobOutcome;
  /**
   * True if the outcome is conclusive, or the job has used up its attempts. In the second case, `retries.ts`
   * may still choose to run the job again later.
   */
  readonly settled: boolean;
  readonly attempts: number;
  /** The total time of all attempts. */
  readonly ms: number;
  /** The largest factor by which time limits were extended in any attempt. */
  readonly widening: number;
}

/** The outcomes of a submission's jobs, by key. */
export type SubmissionProgress = ReadonlyMap<string, JobProgress>;

/** Returns the outcome of a job, or undefined if the job has not run yet or is due for another attempt. */
export function finalOutcome(progress: SubmissionProgress, job: string): JobOutcome | undefined {
  const { settled, outcome } = progress.get(job) ?? {};
  return settled === true ? outcome : undefined;
}

/** Returns undefined unless the submission is a starter that was built inside the lab's plumbing. */
export function plumbingIn(progress: SubmissionProgress): JobEvidence['plumbing'] {
  const outcome = progress.get('prepare')?.outcome;
  return outcome?.verdict === 'pass' ? outcome.plumbing : undefined;
}

export function checksOf(progress: SubmissionProgress, job: string): readonly JobCheck[] {
  const outcome = finalOutcome(progress, job);
  return outcome?.verdict === 'examined' ? outcome.checks : [];
}
