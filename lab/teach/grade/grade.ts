/**
 * `raft-lab grade`: grades a class of submissions against a rubric. A worker pool runs the jobs, and the
 * journal records their outcomes. The output files are rendered from the journal.
 */
import { hostname } from 'node:os';
import { join } from 'node:path';
import { strictSettings, type SandboxSettings } from '../../os/sandbox/sandbox.ts';
import { sandboxedWorkFolder, workFolderWith } from './submission/work-folder.ts';
import { beginGrading } from './work/journal.ts';
import { startLocalPool } from './work/local-pool.ts';
import { announceSkips } from './announce-skips.ts';
import { classClock } from './class-clock.ts';
import { classDecisions, type DecisionOptions } from './class-decisions.ts';
import { ClassProgress } from './class-progress.ts';
import { gradeSubmission, type Grading } from './grade-submission.ts';
import { liveOutputs } from './outputs/live-outputs.ts';
import { reviewedGrade, type ReviewedGrade } from './review/reviewed-grade.ts';
import type { Submission } from './submission/submission.ts';
import { clusterOf } from './work/node-under-test.ts';
import type { GradingClock } from './work/task.ts';
import type { WorkerPool } from './work/worker-pool.ts';
import { recordOf } from './review/recorded-grade.ts';

export interface GradeOptions
  extends DecisionOptions, Pick<Grading, 'rubric' | 'skeleton' | 'cluster' | 'signal'> {
  readonly submissions: readonly Submission[];
  /** The clock that the user asked for, if any. */
  readonly clock?: GradingClock | undefined;
  /** How many submissions are graded concurrently. */
  readonly workers: number;
  /** The Redis URL, if the jobs run on other machines. */
  readonly queue: string | undefined;
  /** How submissions run on this machine. The default is the strictest. */
  readonly sandbox?: SandboxSettings;
}

/**
 * The results of other versions of the lab in `out` do not count.
 * @throws LabError if the outputs cannot be written, or the reference node fails on this machine
 */
export async function grade(options: GradeOptions): Promise<readonly ReviewedGrade[]> {
  const { submissions, rubric, out, workers, cluster, logLine, sandbox = strictSettings } = options;
  const clock = await classClock(options.clock, options);
  await using cleanup = new AsyncDisposableStack();
  const decisions = await classDecisions(options);
  const gradedClass = { cluster, clock, rubric, submissions, decisions };
  const journal = await beginGrading(cleanup, out, gradedClass, logLine);
  const work = await workFolderWith(join(out, 'work'), sandbox);
  const copies = submissions.some((submission) => runsHere(submission, options))
    ? await sandboxedWorkFolder(out, sandbox, logLine)
    : work;
  const pool = cleanup.use(await createPool(options));
  const gradeOf = (submission: Submission): ReviewedGrade =>
    reviewedGrade({ ...gradedClass, out }, submission, journal.progressOf(submission));
  const before = submissions.map(gradeOf);
  const info = () => ({ title: rubric.title, cluster, workers: pool.workers() });
  const outputs = cleanup.use(await liveOutputs(out, before, info));

  // Ranks resubmissions last, so that students who have no grade yet are graded first.
  const isResubmission = (submission: Submission): number => Number(journal.wasGradedBefore(submission));
  const waiting = [...submissions.toSorted((a, b) => isResubmission(a) - isResubmission(b)).entries()];
  const hasDiskFaults = await announceSkips({ cluster, clock, rubric, submissions }, before, pool, logLine);
  using progress = new ClassProgress(submissions.length, logLine);
  const grading = {
    ...options,
    logLine: progress.logLine,
    onProgress: progress.onProgress,
    clock,
    copies,
    journal,
    pool,
    decisions,
    hasDiskFaults,
  };
  await Promise.all(
    Array.from({ length: workers }, async () => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
        const [at, submission] = next;
        const write = (): Promise<void> => outputs.update(gradeOf(submission));
        await gradeSubmission({ ...grading, write }, submission, at + 1);
        progress.finish(submission.id);
      }
    }),
  );
  const grades = submissions.map(gradeOf);
  await journal.finish(gradedClass, grades.map(recordOf));
  await outputs.finish(grades);
  return grades;
}

async function createPool({
  queue,
  workers,
  out,
  signal: shutdown,
  logLine,
}: GradeOptions): Promise<WorkerPool> {
  if (queue === undefined)
    return startLocalPool({ name: hostname(), processes: workers, folder: out, shutdown, logLine });
  // Imported lazily, because the queue client is slow to load.
  const { createQueuePool } = await import('./queue/queue-pool.ts');
  return createQueuePool(queue, shutdown, logLine);
}

/** Returns whether the submission's code is built or runs on this machine, outside a container. */
function runsHere({ manifest }: Submission, { cluster, queue, skeleton }: GradeOptions): boolean {
  if ('problem' in manifest || queue !== undefined) return false;
  // The course's tests are always built here.
  if (manifest.course !== undefined && skeleton !== undefined) return true;
  if (clusterOf(manifest, cluster) !== 'process') return false;
  return (manifest.command ?? manifest.build ?? manifest.course) !== undefined;
}
