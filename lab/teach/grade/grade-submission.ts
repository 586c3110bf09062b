/** Grades one submission: lists its jobs, runs them, and scores their outcomes. */
import { jobRunner, type JobSettings } from './jobs/job-runner.ts';
import { dueJob } from './jobs/due-job.ts';
import { describeScore } from './outputs/points.ts';
import { publish } from './outputs/published-grade.ts';
import { nextRetry } from './retries.ts';
import { courseTestsJob } from './review/low-grade.ts';
import { reviewedGrade } from './review/reviewed-grade.ts';
import type { Submission, SubmissionRecord } from './submission/submission.ts';
import type { SubmissionProgress } from './work/job.ts';
import type { GradedClass } from './work/journal-lines.ts';

export interface Grading extends JobSettings, Pick<GradedClass, 'decisions'> {
  /** Whether the worker pool can inject disk faults for this submission. False by default. */
  readonly hasDiskFaults?: (submission: SubmissionRecord) => boolean;
}

/** @param rank the submission's priority in the queue; a lower rank goes first */
export async function gradeSubmission(grading: Grading, submission: Submission, rank: number): Promise<void> {
  const { rubric, journal, signal, logLine } = grading;
  const progress = (): SubmissionProgress => journal.progressOf(submission);
  const { run, attemptsMade } = jobRunner(grading, submission, rank);
  const budget = { attemptsMade, hasDiskFaults: grading.hasDiskFaults?.(submission) ?? false };

  for (;;) {
    const graded = { submission, progress: progress() };
    // A finished grade gets a retry if it leaves points open, and a second opinion if it is very low. A retry, as of
    // the build, can make listed jobs due.
    const job =
      dueJob(rubric, graded) ??
      nextRetry(rubric, graded, budget) ??
      courseTestsJob(rubric, submission, graded.progress);
    if (job === undefined) break;
    if (!(await run(job))) return;
  }
  if (signal.aborted) return;

  const grade = publish(reviewedGrade(grading, submission, progress()));
  logLine(`${submission.id}  graded: ${describeScore(grade)}`);
}
