/**
 * A job is the smallest unit of grading. Its outcome is stored in the journal, and a conclusive job is never
 * rerun.
 */
import type { Plan } from '../../../formats/plan/plan.ts';
import type { Part, PartSearch } from '../rubric/rubric.ts';
import type { JobCheck, JobEvidence, JobOutcome } from './job-outcome.ts';

export type Job =
  /** Copies the submission and builds it. */
  | { readonly kind: 'prepare' }
  /** Runs the contract checks of the stage `api`. */
  | { readonly kind: 'contract' }
  /** Runs the rubric's conformance test cases. On a retry, `only` lists the ones that were inconclusive. */
  | { readonly kind: 'rules'; readonly only?: readonly string[] }
  /** Runs the submitted tests of the course that match `pattern`. They only ever mark a grade for review. */
  | { readonly kind: 'course-tests'; readonly pattern: string | undefined }
  /** Runs the tests of the instructor's skeleton. On a retry, `only` lists the ones that were inconclusive. */
  | { readonly kind: 'skeleton-tests'; readonly only?: readonly string[] }
  /** Runs the stage `scenarios` for all attempted parts. */
  | { readonly kind: 'counterexamples' }
  /** Looks for the harm of the rules whose violation the job `rules` has proven. */
  | { readonly kind: 'aimed' }
  /** Runs the stage `search` in virtual time. */
  | { readonly kind: 'search'; readonly part: string; readonly search: PartSearch }
  /** Runs the stage `cluster` with one seed. */
  | { readonly kind: 'cluster'; readonly part: string; readonly search: PartSearch; readonly seed: number }
  /** Runs a plan of the rubric with one seed. */
  | { readonly kind: 'plan'; readonly part: string; readonly item: string; readonly plan: Plan };

export function jobKey(job: Job): string {
  if (job.kind === 'search') return `${job.part}/search`;
  if (job.kind === 'cluster') return `${job.part}/cluster-${job.seed}`;
  return job.kind === 'plan' ? `${job.part}/${job.item}/${job.plan.seed}` : job.kind;
}

export function searchJobs({ name: part, search }: Part): Extract<Job, { search: PartSearch }>[] {
  if (search === undefined) return [];
  const runs = Array.from(
    { length: search.clusterRuns },
    (_, at) => ({ kind: 'cluster', part, search, seed: at + 1 }) as const,
  );
  return search.seeds === 0 ? runs : [{ kind: 'search', part, search }, ...runs];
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
