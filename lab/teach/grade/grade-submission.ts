/**
 * Grades one submission: sends its jobs to the worker pool in sequence, and records the outcomes in the
 * journal.
 */
import { join } from 'node:path';
import { countOf } from '../../support/count-of.ts';
import { jobAttemptsMax } from '../../support/overload.ts';
import { describeSkip } from '../../support/check-outcome.ts';
import { taskOf, type TaskSettings } from './jobs/job-task.ts';
import type { Rubric } from './rubric/rubric.ts';
import { nextRetry } from './retries.ts';
import { gradeOf, itemsOf, ungradedPoints } from './score/grade.ts';
import { firstJob } from './jobs/required-jobs.ts';
import { hasCachedCopy, markCopy, unmarkCopy } from './submission/copy-cache.ts';
import type { Submission, SubmissionRecord } from './submission/submission.ts';
import {
  jobKey,
  inconclusiveOutcome,
  type Job,
  type JobOutcome,
  type SubmissionProgress,
} from './work/job.ts';
import { isOpen } from './work/attempts.ts';
import type { Journal } from './work/journal.ts';
import { readsSource, type TaskFolders } from './work/task.ts';
import type { TaskResult, WorkerPool } from './work/worker-pool.ts';
import { findBlocker } from './jobs/blocker.ts';
import { courseTestsJob } from './review/low-grade.ts';

export interface Grading extends TaskSettings {
  /** The folder for the built copies of the submissions. */
  readonly copies: string;
  readonly journal: Journal;
  readonly pool: Pick<WorkerPool, 'do'>;
  /** Whether the worker pool can inject disk faults for this submission. False by default. */
  readonly hasDiskFaults?: (submission: SubmissionRecord) => boolean;
  readonly signal: AbortSignal;
  readonly logLine: (line: string) => void;
  readonly onProgress?: (submission: string, text: string) => void;
  /** Rewrites the output files. */
  readonly write: () => Promise<void>;
}

/** @param rank the submission's priority in the queue; a lower rank goes first */
export async function gradeSubmission(grading: Grading, submission: Submission, rank: number): Promise<void> {
  const { rubric, journal, pool, signal, logLine } = grading;
  const { id, digest, directory } = submission;
  const copy = join(grading.copies, `${id}-${digest}`);
  // Identifies what the copy was built from, and by which user. Without the user id, root could reuse another
  // user's build and run that user's programs as root.
  const origin = `${digest} ${process.getuid?.() ?? 0}`;
  /** The number of attempts made in this call, by job key. */
  const attemptsMade = new Map<string, number>();
  const hasDiskFaults = grading.hasDiskFaults?.(submission) ?? false;
  const interrupted = (): boolean => signal.aborted;
  const folders: TaskFolders = { source: directory, copy, outputs: grading.out };

  const perform = async (job: Job, attempt: number): Promise<TaskResult> => {
    const task = taskOf(grading, submission, journal.progressOf(submission), job, copy);
    const onProgress = (text: string): void =>
      grading.onProgress?.(id, `${jobKey(job)}${text === '' ? '' : `: ${text}`}`);
    onProgress('');
    if (job.kind !== 'prepare') return pool.do(task, folders, { attempt, rank, onProgress });
    await unmarkCopy(copy);
    const result = await pool.do(task, folders, { attempt, rank, onProgress });
    if (outcomeOf(result)?.verdict === 'pass') await markCopy(copy, origin);
    return result;
  };

  /**
   * Rebuilds the copy of the submission if the copy has been deleted since the grader last ran. The build was
   * already graded then, so a failed rebuild costs no points. Returns why the rebuild failed, or undefined if
   * a built copy exists.
   */
  const whyNotBuilt = async (): Promise<string | undefined> => {
    let why: string | undefined;
    for (let build = 1; !(await hasCachedCopy(copy, origin)); build += 1) {
      if (build > jobAttemptsMax || interrupted()) return why ?? 'interrupted';
      const result = await perform({ kind: 'prepare' }, 0);
      // Delete the stored result from the queue. Otherwise the next attempt would reuse that result instead
      // of building again.
      await result.forget?.();
      const outcome = outcomeOf(result);
      why = outcome && describeOutcome(outcome);
    }
    return undefined;
  };

  while (!interrupted()) {
    const progress = journal.progressOf(submission);
    const job =
      nextJob(rubric, submission, progress) ??
      nextRetry(rubric, submission, progress, { attemptsMade, hasDiskFaults }) ??
      courseTestsJob(rubric, submission, progress);
    if (job === undefined) break;
    const buildProblem = readsSource(job) ? undefined : await whyNotBuilt();
    if (interrupted()) return;
    if (buildProblem !== undefined) {
      logLine(
        `${id}  not finished: its built copy is missing and cannot be rebuilt (${buildProblem}). This costs no points. Run the same command to resume.`,
      );
      return;
    }
    const result = await perform(job, (progress.get(jobKey(job))?.attempts ?? 0) + 1);
    const outcome = outcomeOf(result);
    if (outcome === undefined) return;
    attemptsMade.set(jobKey(job), (attemptsMade.get(jobKey(job)) ?? 0) + 1);
    await journal.done(submission, jobKey(job), outcome, result);
    await result.forget?.();
    logLine(`${id}  ${jobKey(job)}: ${describeOutcome(outcome)} (${(result.ms / 1_000).toFixed(1)} s)`);
    if (outcome.whyRealTime !== undefined) logLine(`${id}  uses real time, because ${outcome.whyRealTime}`);
    await grading.write();
  }
  if (interrupted()) return;
  const grade = gradeOf(rubric, submission, journal.progressOf(submission));
  const open = ungradedPoints(grade) === 0 ? '' : `, ${ungradedPoints(grade)} not graded`;
  logLine(`${id}  graded: the tests give ${grade.earned} of ${grade.maximum} points${open}`);
}

/** Returns the next grading job of a submission, or undefined if none is left. */
export function nextJob(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): Job | undefined {
  if (findBlocker(submission, progress) !== undefined) return undefined;
  for (const kind of ['prepare', firstJob(rubric, { submission, progress }).kind] as const)
    if (progress.get(kind)?.settled !== true) return { kind };
  for (const { status } of itemsOf(gradeOf(rubric, submission, progress)))
    if (status.state === 'pending' && status.next !== undefined) return status.next;
  return undefined;
}

/** Returns undefined if the task was aborted. */
function outcomeOf({ response }: TaskResult): JobOutcome | undefined {
  switch (response.kind) {
    case 'outcome':
      return response.outcome;
    case 'stopped':
      return undefined;
    case 'failed':
      return inconclusiveOutcome('lab', response.message);
  }
}

function describeOutcome(outcome: JobOutcome): string {
  switch (outcome.verdict) {
    case 'pass':
      return 'passed';
    case 'examined': {
      const failed = outcome.checks.filter((check) => check.outcome === 'fail').length;
      const open = outcome.checks.filter(isOpen).length;
      const found = failed === 0 ? 'no check failed' : `${countOf(failed, 'check')} failed`;
      return open === 0 ? found : `${found}, ${open} skipped or inconclusive`;
    }
    case 'fail':
      return `failed, ${[...new Set(outcome.findings.map(({ property }) => property))].join(', ')}`;
    case 'skipped':
      return `skipped, ${describeSkip(outcome.skipped)}`;
    case 'undecided':
      return `inconclusive, ${outcome.findings[0]?.summary ?? 'reason unknown'}`;
  }
}
