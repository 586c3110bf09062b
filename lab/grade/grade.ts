/**
 * `raft-lab grade`: grades a class of submissions against a rubric. A worker pool runs the jobs, and the
 * journal records their outcomes. After every job the output files are rewritten from the journal.
 */
import { hostname } from 'node:os';
import { join } from 'node:path';
import { isRoot } from '../cluster/process/own-user.ts';
import { reachableWork } from './submission/reachable-folder.ts';
import { beginGrading } from './work/journal.ts';
import { startMachine } from './work/machine.ts';
import { announceSkips } from './announce-skips.ts';
import { classRubric, type ClassRubricOptions } from './class-rubric.ts';
import { gradeSubmission, type Grading } from './grade-submission.ts';
import { outputsIn } from './outputs/outputs.ts';
import { gradeOf, type Grade } from './score/grade.ts';
import type { Submission } from './submission/submission.ts';
import { clusterOf } from './work/node-under-test.ts';
import type { ClusterWish } from './work/task.ts';
import type { Workforce } from './work/workforce.ts';

export interface GradeOptions extends ClassRubricOptions, Pick<Grading, 'rubric' | 'cluster' | 'signal'> {
  readonly submissions: readonly Submission[];
  /** How many submissions are graded concurrently. */
  readonly workers: number;
  /** The Redis URL, if the jobs run on other machines. */
  readonly queue: string | undefined;
}

/** @throws LabError if the outputs cannot be written, or the reference node fails on this machine */
export async function grade(options: GradeOptions): Promise<readonly Grade[]> {
  const { submissions, out, workers, cluster, say } = options;
  const rubric = await classRubric(options.rubric, options);
  await using cleanup = new AsyncDisposableStack();
  const journal = await beginGrading(cleanup, out, { cluster, rubric, submissions }, say);
  const runAsOthers = isRoot() && submissions.some((one) => runsHere(one, cluster));
  const copies = runAsOthers ? await reachableWork(out, say) : join(out, 'work');
  const workforce = cleanup.use(await workforceFor(options));
  const writeOutputs = outputsIn(out);
  const grades = (): Grade[] => submissions.map((one) => gradeOf(rubric, one, journal.progressOf(one)));
  const write = (atWork = workforce.workers()): Promise<void> =>
    writeOutputs(grades(), { title: rubric.title, cluster, workers: atWork });

  // New submissions are graded before resubmissions.
  const again = (one: Submission): number => Number(journal.wasGradedBefore(one));
  const waiting = [...submissions.toSorted((a, b) => again(a) - again(b)).entries()];
  await write();
  const hasDiskFaults = await announceSkips({ cluster, rubric, submissions }, grades(), workforce, say);
  const grading = { ...options, rubric, copies, journal, workforce, hasDiskFaults, write };
  await Promise.all(
    Array.from({ length: workers }, async () => {
      for (let next = waiting.shift(); next !== undefined; next = waiting.shift())
        await gradeSubmission(grading, next[1], next[0] + 1);
    }),
  );
  // The final outputs list no workers, even if grading was interrupted.
  await write([]);
  return grades();
}

async function workforceFor({ queue, workers, out, signal: over, say }: GradeOptions): Promise<Workforce> {
  if (queue === undefined)
    return startMachine({ name: hostname(), processes: workers, folder: out, over, say });
  // Imported lazily, because the queue client is slow to load.
  const { queueWorkforce } = await import('./queue/queue-workforce.ts');
  return queueWorkforce(queue, over, say);
}

/** Returns whether the submission's code runs directly on this machine, outside a container. */
function runsHere({ manifest }: Submission, wish: ClusterWish): boolean {
  if ('problem' in manifest || clusterOf(manifest, wish) !== 'process') return false;
  return (manifest.command ?? manifest.build ?? manifest.course) !== undefined;
}
