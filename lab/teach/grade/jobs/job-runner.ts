/** Sends the jobs of one submission to the worker pool, and records their outcomes. */
import { join } from 'node:path';
import { countOf } from '../../../support/count-of.ts';
import { describeSkip } from '../../../support/check-outcome.ts';
import { jobAttemptsMax } from '../../../support/overload.ts';
import { hasCachedCopy, markCopy, unmarkCopy } from '../submission/copy-cache.ts';
import type { Submission } from '../submission/submission.ts';
import { isOpen } from '../work/attempts.ts';
import { jobKey, type Job } from '../work/job.ts';
import { inconclusiveOutcome, isMachineFault, type JobOutcome } from '../work/job-outcome.ts';
import type { Journal } from '../work/journal.ts';
import { readsSource, type TaskFolders } from '../work/task.ts';
import type { TaskResult, WorkerPool } from '../work/worker-pool.ts';
import { taskOf, type TaskSettings } from './job-task.ts';

export interface JobSettings extends TaskSettings {
  /** The folder for the built copies of the submissions. */
  readonly copies: string;
  readonly journal: Journal;
  readonly pool: Pick<WorkerPool, 'do'>;
  readonly signal: AbortSignal;
  readonly logLine: (line: string) => void;
  readonly onProgress?: (submission: string, text: string) => void;
  /** Rewrites the output files. */
  readonly write: () => Promise<void>;
}

interface JobRunner {
  /** Makes one attempt. Returns false if grading cannot go on, after an interrupt or without a built copy. */
  readonly run: (job: Job) => Promise<boolean>;
  /** The number of this runner's attempts, by job key. */
  readonly attemptsMade: ReadonlyMap<string, number>;
}

/** @param rank the submission's priority in the queue; a lower rank goes first */
export function jobRunner(settings: JobSettings, submission: Submission, rank: number): JobRunner {
  const { journal, pool, signal, logLine } = settings;
  const { id, digest, directory } = submission;
  const copy = join(settings.copies, `${id}-${digest}`);
  // Identifies what the copy was built from, and by which user. Without the user id, root could reuse another
  // user's build and run that user's programs as root.
  const origin = `${digest} ${process.getuid?.() ?? 0}`;
  const attemptsMade = new Map<string, number>();
  const interrupted = (): boolean => signal.aborted;
  const folders: TaskFolders = { source: directory, copy, outputs: settings.out };

  const perform = async (job: Job, attempt: number): Promise<TaskResult> => {
    const task = taskOf(settings, submission, journal.progressOf(submission), job, copy);
    const onProgress = (text: string): void =>
      settings.onProgress?.(id, `${jobKey(job)}${text === '' ? '' : `: ${text}`}`);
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

  const run = async (job: Job): Promise<boolean> => {
    const buildProblem = readsSource(job) ? undefined : await whyNotBuilt();
    if (interrupted()) return false;
    if (buildProblem !== undefined) {
      logLine(
        `${id}  not finished: its built copy is missing and cannot be rebuilt (${buildProblem}). This costs no points. Run the same command to resume.`,
      );
      return false;
    }
    const attempts = journal.progressOf(submission).get(jobKey(job))?.attempts ?? 0;
    const result = await perform(job, attempts + 1);
    const outcome = outcomeOf(result);
    if (outcome === undefined) return false;
    attemptsMade.set(jobKey(job), (attemptsMade.get(jobKey(job)) ?? 0) + 1);
    await journal.done(submission, jobKey(job), outcome, result);
    await result.forget?.();
    logLine(`${id}  ${jobKey(job)}: ${describeOutcome(outcome)} (${(result.ms / 1_000).toFixed(1)} s)`);
    if (attemptsMade.get(jobKey(job)) === 1) for (const line of machineOutput(outcome)) logLine(line);
    if (outcome.whyRealTime !== undefined) logLine(`${id}  uses real time, because ${outcome.whyRealTime}`);
    await settings.write();
    return true;
  };
  return { run, attemptsMade };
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

/** Returns the output that shows a fault of the machine. It can be a submission's, so it gets no control of the terminal. */
function machineOutput(outcome: JobOutcome): string[] {
  const details = isMachineFault(outcome) ? outcome.findings.flatMap((finding) => finding.details) : [];
  return details.map((line) => `    ${line.replaceAll(/\p{Cc}/gu, ' ')}`);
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
