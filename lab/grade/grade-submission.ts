/** Grades one submission: its jobs one after another, done by the workforce and kept in the journal. */
import { join } from 'node:path';
import { describeSkip } from '../support/check-outcome.ts';
import { againCommand, replayCommand } from '../support/lab-command.ts';
import { questionsOf, type Rubric } from './rubric/rubric.ts';
import { nextRetry } from './retries.ts';
import { gradeOf, ungradedPoints } from './score/grade.ts';
import { keepsCopy, markCopy, unmarkCopy } from './submission/kept-copies.ts';
import { nameOf, isAttempted, type Submission, type SubmissionRecord } from './submission/submission.ts';
import {
  attemptsMax,
  jobKey,
  labsFault,
  type Job,
  type JobOutcome,
  type SubmissionProgress,
} from './work/job.ts';
import { isOpen } from './work/attempts.ts';
import type { Journal } from './work/journal.ts';
import { buildLogOf, reproducerFile, type ClusterWish, type TaskFolders, type Task } from './work/task.ts';
import type { TaskResult, Workforce } from './work/workforce.ts';
import { itemStanding } from './score/item-standing.ts';
import { obstacle } from './score/obstacle.ts';

export interface Grading {
  readonly rubric: Rubric;
  readonly cluster: ClusterWish;
  /** The folder for the outputs, and the one for the copies of submissions. */
  readonly out: string;
  readonly copies: string;
  readonly journal: Journal;
  readonly workforce: Pick<Workforce, 'do'>;
  /** Whether the workforce can inject disk faults for this submission. By default it cannot. */
  readonly hasDiskFaults?: (submission: SubmissionRecord) => boolean;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
  /** Writes the outputs anew. */
  readonly write: () => Promise<void>;
}

/** @param rank of two submissions, the one with the lower rank goes first */
export async function gradeSubmission(grading: Grading, submission: Submission, rank: number): Promise<void> {
  const { rubric, journal, workforce, signal, say } = grading;
  const { id, digest, directory } = submission;
  const copy = join(grading.copies, `${id}-${digest}`);
  // Root must not take over a copy that another user built: its programs would run as root.
  const origin = `${digest} ${process.getuid?.() ?? 0}`;
  /** The attempts of this call, by job. */
  const made = new Map<string, number>();
  const hasDiskFaults = grading.hasDiskFaults?.(submission) ?? false;
  const interrupted = (): boolean => signal.aborted;
  const places: TaskFolders = { source: directory, copy, outputs: grading.out };

  const perform = async (job: Job, attempt: number): Promise<TaskResult> => {
    const task = taskOf(grading, submission, job, copy);
    if (job.kind !== 'prepare') return workforce.do(task, places, { attempt, rank });
    await unmarkCopy(copy);
    const result = await workforce.do(task, places, { attempt, rank });
    if (outcomeOf(result)?.verdict === 'pass') await markCopy(copy, origin);
    return result;
  };

  /**
   * The copy of an earlier call may be gone. The submission was graded for its build then, and loses nothing if
   * another build fails. Returns why there is no built copy.
   */
  const whyNotBuilt = async (): Promise<string | undefined> => {
    let why: string | undefined;
    for (let build = 1; !(await keepsCopy(copy, origin)); build += 1) {
      if (build > attemptsMax || interrupted()) return why ?? 'interrupted';
      const result = await perform({ kind: 'prepare' }, 0);
      // A queue would give the same answer to the next attempt.
      await result.forget?.();
      const outcome = outcomeOf(result);
      why = outcome && inWords(outcome);
    }
    return undefined;
  };

  while (!interrupted()) {
    const progress = journal.progressOf(submission);
    const job =
      nextJob(rubric, submission, progress) ??
      nextRetry(rubric, submission, progress, { made, hasDiskFaults });
    if (job === undefined) break;
    const lacking = job.kind === 'prepare' ? undefined : await whyNotBuilt();
    if (interrupted()) return;
    if (lacking !== undefined) {
      say(
        `${id}  not finished: its built copy is gone, and it cannot be built again (${lacking}). That costs no points; the same command goes on from here.`,
      );
      return;
    }
    const result = await perform(job, (progress.get(jobKey(job))?.attempts ?? 0) + 1);
    const outcome = outcomeOf(result);
    if (outcome === undefined) return;
    made.set(jobKey(job), (made.get(jobKey(job)) ?? 0) + 1);
    await journal.done(submission, jobKey(job), outcome, result);
    await result.forget?.();
    say(`${id}  ${jobKey(job)}: ${inWords(outcome)} (${(result.ms / 1_000).toFixed(1)} s)`);
    await grading.write();
  }
  if (interrupted()) return;
  const grade = gradeOf(rubric, submission, journal.progressOf(submission));
  const open = ungradedPoints(grade) === 0 ? '' : `, ${ungradedPoints(grade)} not graded`;
  say(`${id}  graded: ${nameOf(submission)} has ${grade.earned} of ${grade.maximum} points${open}`);
}

/**
 * The next job of a submission, or undefined when it is graded. Jobs that cannot earn points any more are
 * left out. Pure.
 */
export function nextJob(
  rubric: Rubric,
  submission: SubmissionRecord,
  progress: SubmissionProgress,
): Job | undefined {
  if (obstacle(submission, progress) !== undefined) return undefined;
  for (const kind of ['prepare', 'contract'] as const)
    if (progress.get(kind)?.settled !== true) return { kind };
  for (const part of rubric.parts) {
    if (!isAttempted(submission, part.name)) continue;
    for (const item of part.items) {
      const standing = itemStanding(part.name, item, progress);
      if (standing.state === 'pending' && standing.next !== undefined) return standing.next;
    }
  }
  return undefined;
}

function taskOf(
  { out, cluster, rubric, journal }: Grading,
  submission: Submission,
  job: Job,
  copy: string,
): Task {
  const { id, digest, manifest } = submission;
  const about = { submission: { id, digest, manifest }, cluster, buildSeconds: rubric.buildSeconds };
  switch (job.kind) {
    case 'prepare':
      return { kind: 'prepare', log: buildLogOf(id), ...about };
    case 'contract':
      return { kind: 'contract', ...about };
    case 'rules':
      return { kind: 'rules', questions: job.only ?? questionsOf(rubric), ...about };
    case 'plan': {
      const part = rubric.parts.find(({ name }) => name === job.part);
      if (part === undefined) throw new TypeError(`${jobKey(job)} is not in the rubric`);
      const progress = journal.progressOf(submission);
      const hasFailed = [...progress.values()].some(({ outcome }) => outcome.verdict === 'fail');
      const run = join('submissions', id, 'runs', `${job.part}-${job.item}-${job.plan.seed}`);
      return {
        kind: 'plan',
        plan: job.plan,
        judgedBy: part.judgedBy,
        run,
        replay: replayCommand(join(out, run)),
        replayedFrom: copy,
        // The first failure is the one to begin with, and each search takes half a minute.
        again: hasFailed ? undefined : againCommand(join(out, run, reproducerFile)),
        ...about,
      };
    }
  }
}

/** Undefined if the task was given up. */
function outcomeOf({ answer }: TaskResult): JobOutcome | undefined {
  switch (answer.kind) {
    case 'outcome':
      return answer.outcome;
    case 'stopped':
      return undefined;
    case 'failed':
      return labsFault('lab', answer.message);
  }
}

function inWords(outcome: JobOutcome): string {
  switch (outcome.verdict) {
    case 'pass':
      return 'pass';
    case 'examined': {
      const failed = outcome.checks.filter((check) => check.outcome === 'fail').length;
      const open = outcome.checks.filter(isOpen).length;
      const found = failed === 0 ? 'nothing found' : `${failed} checks failed`;
      return open === 0 ? found : `${found}, ${open} skipped or undecided`;
    }
    case 'fail':
      return `fail, ${outcome.findings.map(({ property }) => property).join(', ')}`;
    case 'skipped':
      return `skipped, ${describeSkip(outcome.skipped)}`;
    case 'undecided':
      return `undecided, ${outcome.findings[0]?.summary ?? 'for no known reason'}`;
  }
}
