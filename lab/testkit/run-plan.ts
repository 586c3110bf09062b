import type { Workload } from '@raft-lab/workloads';
import { planOptionsForAdapter } from '../adapters/load-adapter.ts';
import { generatePlan, randomSeed } from '../formats/plan/generate/generate-plan.ts';
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import { selectWorkload } from '../run/workload/custom-workload.ts';
import { clusterStage } from '../stages/cluster/cluster-stage.ts';
import { historyOf, prepareRun } from './open-run.ts';
import { watchTimers } from './real-timers.ts';
import { ReportNotice } from './report-notice.ts';
import type { RunHistory } from './run-history.ts';
import { defaultNodesOf, type NodeSettings } from './settings.ts';
import { outOfTime, requireTime } from './test-time.ts';

export interface PlanSettings extends NodeSettings {
  /** The number of nodes, if the plan does not name them. Default 3, unless the adapter fixes it. */
  readonly nodes?: number;
  /** Operations per second, if the plan does not specify a rate. Default 200. */
  readonly rate?: number;
  /** Replaces the plan's workload. See `WorkloadSettings`. */
  readonly workload?: string | Workload;
}

const rateDefault = 200;
/** Room for a few faults and their elections, and still short for a user's suite. */
const durationMsDefault = 10_000;

/**
 * Runs a plan file (docs/reference/plan.md), handwritten or stored by an earlier run. Resolves with the history even if
 * the cluster failed. Rejects with a `LabError` `usage` if the file is invalid or the test's timeout is too
 * short.
 */
export async function runPlan(file: string, settings: PlanSettings = {}): Promise<RunHistory> {
  const { nodes = await defaultNodesOf(settings), rate = rateDefault, seed = randomSeed() } = settings;
  const suited = await planOptionsForAdapter(settings.adapter);
  const base = generatePlan({ seed, nodes, durationMs: durationMsDefault, kinds: [], rate, ...suited });
  const plan = await readPlanFile(file, base);
  if (settings.workload !== undefined) plan.workload = selectWorkload(plan.workload, settings.workload);
  requireTime(plan.durationMs);
  using time = outOfTime();
  const [node, context, run] = await prepareRun(settings, plan, settings.workload, time.signal);
  const notice = new ReportNotice();
  notice.watchTest();
  // Times that were measured with fake timers must not get a verdict.
  const faked = new AbortController();
  using _watch = watchTimers((error) => faked.abort(error));
  const onCheck = (): undefined => {
    faked.signal.throwIfAborted();
  };
  const finished = clusterStage(node, context, { ...run, watcher: { onCheck } })
    .finally(() => faked.signal.throwIfAborted())
    .then(({ evidence }) => {
      const history = historyOf(evidence, evidence.whole.facts.plan);
      notice.written(history.report, true);
      return history;
    });
  // Without `await`, the function would return at once and dispose of `time` before the run ends.
  return await Promise.race([finished, time.expired]);
}
