/** Warns, before grading starts, about the rubric items that will be skipped for lack of disk faults. */
import type { Skip } from '../support/check-outcome.ts';
import { diskFaultItems, diskFaultNotice, type DiskFaultItem } from './disk-fault-items.ts';
import { wholePart, type Rubric } from './rubric/rubric.ts';
import type { Grade } from './score/grade.ts';
import { isCourse, type SubmissionRecord } from './submission/submission.ts';
import type { GradedClass } from './work/journal-lines.ts';
import { clusterFor } from './work/node-under-test.ts';
import type { GradingCluster } from './work/task.ts';
import type { WorkerPool } from './work/worker-pool.ts';

/**
 * If no worker can inject disk faults, prints the rubric items that need them and have no grade yet. If there
 * are no such items, the workers are not asked.
 * @param grades the grades so far, in the order of the submissions
 * @returns a predicate that is true for the submissions that can be tested with disk faults
 */
export async function announceSkips(
  { rubric, submissions, cluster: preferred }: GradedClass,
  grades: readonly Grade[],
  pool: Pick<WorkerPool, 'whyNoDiskFaults'>,
  logLine: (line: string) => void,
): Promise<(submission: SubmissionRecord) => boolean> {
  const needed = new Map<GradingCluster, Map<string, DiskFaultItem>>();
  for (const [at, submission] of submissions.entries()) {
    const cluster = clusterFor(submission, preferred);
    for (const item of openItems(rubric, submission, grades[at]))
      needed.set(cluster, (needed.get(cluster) ?? new Map<string, DiskFaultItem>()).set(item.name, item));
  }
  const skips = new Map<GradingCluster, Skip>();
  for (const [cluster, items] of needed) {
    const skip = await pool.whyNoDiskFaults(cluster);
    if (skip === undefined) continue;
    skips.set(cluster, skip);
    logLine(diskFaultNotice([...items.values()], skip));
  }
  if (skips.size > 0)
    logLine(
      'Skipped points are neither awarded nor deducted. To grade them, run the same command on a machine that supports disk faults.',
    );
  return (submission) => !skips.has(clusterFor(submission, preferred));
}

const openStates: readonly string[] = ['pending', 'skipped', 'not-graded'];

function openItems(rubric: Rubric, submission: SubmissionRecord, grade: Grade | undefined): DiskFaultItem[] {
  const open = (grade?.parts ?? []).flatMap((part) =>
    part.items
      .filter(({ status }) => openStates.includes(status.state))
      .map(({ name }) => `${part.name}/${name}`),
  );
  return diskFaultItems(rubric.parts, isCourse(submission)).filter(
    ({ name }) => open.includes(name) || open.includes(`${name.split('/')[0]}/${wholePart}`),
  );
}
