/** Warns, before grading starts, about the rubric items that will be skipped for lack of disk faults. */
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { simulatedStarterFaults } from '../../scenario/fault-traits.ts';
import { diskFaultItems, diskFaultNotice, type DiskFaultItem, type IsSimulated } from './disk-fault-items.ts';
import type { Rubric } from './rubric/rubric.ts';
import type { Grade } from './score/grade.ts';
import { isCourse, isLabNode, isSimulatedStarter, type SubmissionRecord } from './submission/submission.ts';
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
  { rubric, submissions, clock, cluster: preferred }: GradedClass,
  grades: readonly Grade[],
  pool: Pick<WorkerPool, 'whyNoDiskFaults'>,
  logLine: (line: string) => void,
): Promise<(submission: SubmissionRecord) => boolean> {
  const needed = new Map<GradingCluster, Map<string, DiskFaultItem>>();
  for (const [at, submission] of submissions.entries()) {
    const cluster = clusterFor(submission, preferred);
    // A submission may fall back to real time, so the workers are asked even if nothing is to be printed.
    if (openItems(rubric, submission, grades[at]).length === 0) continue;
    const items = needed.get(cluster) ?? new Map<string, DiskFaultItem>();
    const isSimulated = clock === 'virtual' ? simulatedTests(submission, cluster) : undefined;
    for (const item of openItems(rubric, submission, grades[at], isSimulated)) items.set(item.name, item);
    needed.set(cluster, items);
  }
  const unable = new Set<GradingCluster>();
  const notices: string[] = [];
  for (const [cluster, items] of needed) {
    const skip = await pool.whyNoDiskFaults(cluster);
    if (skip === undefined) continue;
    unable.add(cluster);
    if (items.size > 0) notices.push(diskFaultNotice([...items.values()], skip));
  }
  for (const notice of notices) logLine(notice);
  if (notices.length > 0)
    logLine(
      'Skipped points are neither awarded nor deducted. To grade them, run the same command on a machine that supports disk faults.',
    );
  return (submission) => !unable.has(clusterFor(submission, preferred));
}

/** Predicts which tests with disk faults run in virtual time. No submission has been built yet, so it has no testbed. */
function simulatedTests(submission: SubmissionRecord, cluster: GradingCluster): IsSimulated {
  const isStarter = isSimulatedStarter(submission) && cluster === 'process';
  const hasSimulator = isStarter || isCourse(submission) || isLabNode(submission);
  return (test) =>
    test.kind === 'case'
      ? hasSimulator && test.testCase.crashPlan === undefined
      : isStarter && plannedFaults(test.plan).every((fault) => simulatedStarterFaults.includes(fault.kind));
}

const openStates: readonly string[] = ['pending', 'skipped', 'not-graded'];

function openItems(
  rubric: Rubric,
  submission: SubmissionRecord,
  grade: Grade | undefined,
  isSimulated?: IsSimulated,
): DiskFaultItem[] {
  const open = (grade?.parts ?? []).flatMap((part) =>
    part.items
      .filter(({ status }) => openStates.includes(status.state))
      .map(({ name }) => `${part.name}/${name}`),
  );
  return diskFaultItems(rubric.parts, isCourse(submission), isSimulated).filter(({ score }) =>
    open.includes(score),
  );
}
