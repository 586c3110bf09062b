import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Plan } from '../../formats/plan/plan.ts';
import type { JobOutcome } from './job.ts';
import { judgeItem } from '../score/judge-item.ts';
import { labCommand } from '../../support/lab-command.ts';
import { writeReports } from '../../results/report/write-reports.ts';
import { reproducerOfRun } from '../../conformance/shrink/reproducer-of-run.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { fillRunDirectory } from '../../results/run-store/run-directory.ts';
import { judgeAndReport, runInto } from '../../results/run-store/stored-run.ts';
import { widenedPlan, type Widening } from './calibration.ts';
import { gradedClusterOptions, type NodeUnderTest } from './node-under-test.ts';
import { reproducerFile, type PlanTask } from './task.ts';

/** Runs one plan with one seed on a submission. Resolves with undefined if aborted. */
export async function runPlan(
  node: NodeUnderTest,
  { plan: originalPlan, judgedBy, run, replay, replayedFrom, again }: PlanTask,
  outputs: string,
  widening: Widening,
  signal: AbortSignal,
): Promise<JobOutcome | undefined> {
  const plan = widenedPlan(originalPlan, widening);
  const runDirectory = join(outputs, run);
  await rm(runDirectory, { recursive: true, force: true });
  const record = nodeRecord({ ...node.choice, directory: replayedFrom }, node, node.env);
  await fillRunDirectory(runDirectory, plan, record);
  const itemRun = { plan, judgedBy, runDirectory, runName: run, replay, widening };
  const result = await runForItem(node, itemRun, signal);
  if (result === undefined) return undefined;
  const { outcome, judgement, info } = result;
  if (outcome.verdict === 'pass' && outcome.remarks.length === 0) await pruneRun(runDirectory);
  if (outcome.verdict !== 'fail' || again === undefined) return outcome;
  const file = join(runDirectory, reproducerFile);
  const errors: string[] = [];
  const options = {
    file,
    again,
    record,
    signal,
    logLine: () => undefined,
    onError: (why: string) => void errors.push(why),
  };
  const reproducer = await reproducerOfRun(judgement, node, options);
  if (reproducer === undefined)
    return errors.length === 0 ? outcome : { ...outcome, reproducerError: errors.join('\n') };
  await writeReports(judgement, { ...info, reproducer });
  return { ...outcome, smallTest: reproducer };
}

interface ItemRun {
  readonly plan: Plan;
  readonly judgedBy: readonly string[];
  readonly runDirectory: string;
  /** The name by which the grade report refers to the run. */
  readonly runName: string;
  /** The command that replays the run. */
  readonly replay: string;
  readonly widening: Pick<Widening, 'factor'>;
}

/**
 * Runs a rubric item's plan, and grades the run by the properties in `judgedBy`. Resolves with undefined if
 * aborted.
 */
export async function runForItem(
  node: NodeUnderTest,
  { plan, judgedBy, runDirectory, runName, replay, widening }: ItemRun,
  signal: AbortSignal,
) {
  const { history, durationsMs, interrupted, removed } = await runInto(runDirectory, node, {
    plan,
    clusterOptions: { ...gradedClusterOptions(widening), env: node.env },
    signal,
    // If this rubric item does not grade reads, the run continues after a stale read. Otherwise the run would
    // stop before its later faults are injected.
    keepGoing: !judgedBy.includes('linearizable'),
  });
  await removed;
  if (interrupted) return undefined;
  const { judgement, info } = await judgeAndReport(
    { plan, history },
    {
      runId: runName,
      cluster: node.kind,
      node: node.name,
      directory: runDirectory,
      command: labCommand,
      replay,
      durationsMs,
    },
  );
  return { judgement, info, outcome: judgeItem(judgement, judgedBy, { run: runName, replay }) };
}

/** Deletes the history, node logs and report of a passed run. Its plan and results are kept. */
export async function pruneRun(runDirectory: string): Promise<void> {
  for (const name of ['history.jsonl', 'nodes', 'report.html'])
    await rm(join(runDirectory, name), { recursive: true, force: true });
}
