import type { Workload } from '@raft-lab/workloads';
import { defaultWorkload, type Plan } from '../formats/plan/plan.ts';
import { loadWorkload, selectWorkload } from '../run/workload/custom-workload.ts';
import type { RunHistory } from './run-history.ts';
import { runOf } from './start-cluster.ts';
import type { TestCluster } from './test-cluster.ts';
import { requireTime } from './test-time.ts';

export interface WorkloadSettings {
  /** `mixed` (the default), `registers`, the path of a module, or a workload (docs/reference/workloads.md). */
  readonly workload?: string | Workload;
  /**
   * How long the clients run, in milliseconds. If `during` is set, the clients also keep running until
   * `during` finishes. Default: 5,000, or 0 if `during` is set.
   */
  readonly durationMs?: number;
  /** The test's own actions, such as faults, which run concurrently with the clients. */
  readonly during?: () => Promise<void>;
  /** Operations per second, over all clients. Default 200. */
  readonly rate?: number;
  /** The number of concurrent clients, each with one operation in flight. Default: ten per node. */
  readonly concurrency?: number;
  /** The number of contended registers. Fewer keys mean more operations per key. Default 5. */
  readonly keys?: number;
}

/** Room for several elections, and still short for a user's suite. */
const durationMsDefault = 5_000;

/**
 * Runs clients against a cluster, then heals all faults and waits for recovery. Finally reads the keys
 * through every voter. Resolves with the history even if the cluster
 * failed. Rejects with the error of `during`, or with a `LabError` `usage` if the test's timeout is too
 * short.
 */
export async function runWorkload(
  cluster: TestCluster,
  settings: WorkloadSettings = {},
): Promise<RunHistory> {
  const run = runOf(cluster);
  const { during, workload = defaultWorkload } = settings;
  const durationMs = settings.durationMs ?? (during === undefined ? durationMsDefault : 0);
  requireTime(durationMs);
  const selected = selectWorkload(workloadOf(settings, run.plan), workload);
  const custom = selected.name === 'custom' ? await loadWorkload(selected, workload) : undefined;
  return run.work(selected, custom, () => [cluster.sleep(durationMs), Promise.resolve().then(during)]);
}

function workloadOf({ rate, concurrency, keys }: WorkloadSettings, { workload }: Plan): Plan['workload'] {
  return {
    ...workload,
    ...(rate === undefined ? {} : { rate }),
    ...(concurrency === undefined ? {} : { concurrency }),
    ...(keys === undefined ? {} : { keys }),
  };
}
