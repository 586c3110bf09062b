/**
 * `raft-lab grade`: a class of submissions against a rubric. A workforce does the jobs, and the journal keeps
 * their outcomes. After every job the outputs are written anew from the journal.
 */
import { hostname } from 'node:os';
import { join } from 'node:path';
import { isRoot } from '../cluster/process/own-user.ts';
import { reachableWork } from './submission/reachable-folder.ts';
import type { Journal } from './work/journal.ts';
import { startMachine } from './work/machine.ts';
import { gradeSubmission } from './grade-submission.ts';
import { beginGrading } from './begin-grading.ts';
import { outputsIn } from './outputs/outputs.ts';
import type { Rubric } from './rubric/rubric.ts';
import { gradeOf, type Grade } from './score/grade.ts';
import type { Submission } from './submission/submission.ts';
import { clusterOf } from './work/node-under-test.ts';
import type { ClusterWish } from './work/task.ts';
import type { Workforce } from './work/workforce.ts';

export interface GradeOptions {
  readonly submissions: readonly Submission[];
  readonly rubric: Rubric;
  readonly out: string;
  /** Submissions that are graded at the same time. */
  readonly workers: number;
  /** The address of Redis, if other machines do the work. */
  readonly queue: string | undefined;
  readonly cluster: ClusterWish;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

/** @throws LabError if the outputs cannot be written, or the lab's own node fails on this machine */
export async function grade(options: GradeOptions): Promise<readonly Grade[]> {
  const { submissions, rubric, out, cluster, signal, say } = options;
  await using cleanup = new AsyncDisposableStack();
  const journal = await beginGrading(cleanup, out, { cluster, rubric, submissions }, say);
  const runAsOthers = isRoot() && submissions.some((one) => runsHere(one, cluster));
  const copies = runAsOthers ? await reachableWork(out, say) : join(out, 'work');
  const workforce = cleanup.use(await workforceFor(options));
  const stop = () => workforce.stop();
  signal.addEventListener('abort', stop);
  cleanup.defer(() => signal.removeEventListener('abort', stop));
  // Awaited here, so that the workforce and the journal stay open until the end.
  return await gradeAll(options, copies, journal, workforce);
}

async function workforceFor({ queue, workers, out, say }: GradeOptions): Promise<Workforce> {
  if (queue === undefined) return startMachine({ name: hostname(), processes: workers, folder: out, say });
  // The queue's client takes its time to load.
  const { queueWorkforce } = await import('./queue/queue-workforce.ts');
  return queueWorkforce(queue, say);
}

/** Whether something that was handed in runs on this machine, outside a container. */
function runsHere({ manifest }: Submission, wish: ClusterWish): boolean {
  if ('problem' in manifest || clusterOf(manifest, wish) !== 'process') return false;
  return (manifest.command ?? manifest.build ?? manifest.course) !== undefined;
}

/** @param copies the folder for the copies of submissions */
async function gradeAll(
  options: GradeOptions,
  copies: string,
  journal: Journal,
  workforce: Workforce,
): Promise<readonly Grade[]> {
  const { submissions, rubric, out, workers, cluster } = options;
  const writeOutputs = outputsIn(out);
  const gradeNow = (submission: Submission): Grade =>
    gradeOf(rubric, submission, journal.progressOf(submission));
  const write = (atWork = workforce.workers()): Promise<void> =>
    writeOutputs(submissions.map(gradeNow), { title: rubric.title, cluster, workers: atWork });

  // New submissions come before those that were graded once.
  const again = (one: Submission): number => Number(journal.wasGradedBefore(one));
  const waiting = [...submissions.toSorted((a, b) => again(a) - again(b)).entries()];
  await write();
  await Promise.all(
    Array.from({ length: workers }, async () => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift())
        await gradeSubmission({ ...options, copies, journal, workforce, write }, next[1], next[0] + 1);
    }),
  );
  // No worker is at work any more, even if the class was interrupted.
  await write([]);
  return submissions.map(gradeNow);
}
