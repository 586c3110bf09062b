import type { Plan } from '../formats/plan/plan.ts';
import type { RunHistory } from './run-history.ts';
import { RunOver } from '../run/run-over.ts';
import { internalsOf } from './start-cluster.ts';
import type { TestCluster } from './test-cluster.ts';
import { outOfTime, requireTime } from './test-time.ts';
import { usage } from '../support/lab-error.ts';

export interface WorkloadSettings {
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
  /** The number of registers. Fewer keys mean more operations per key. Default 5. */
  readonly keys?: number;
}

const durationMsDefault = 5_000;

/**
 * Runs clients against a cluster, then heals all faults and waits for recovery. Finally reads every key
 * several times, each time with a different voter isolated. Resolves with the history even if the cluster
 * failed. Rejects with the error of `during`, or with a `LabError` `usage` if the test's timeout is too
 * short.
 */
export async function runWorkload(
  cluster: TestCluster,
  settings: WorkloadSettings = {},
): Promise<RunHistory> {
  const internals = internalsOf(cluster);
  const { driver, opened, outcome, plan, stop } = internals;
  if (internals.used)
    throw usage('A cluster can run only one workload. Call startCluster again for another one.');
  internals.used = true;
  const { during } = settings;
  const durationMs = settings.durationMs ?? (during === undefined ? durationMsDefault : 0);
  requireTime(durationMs);
  using time = outOfTime();

  const work = async (): Promise<void> => {
    const started = driver.work(workloadOf(settings, plan)).then(() => true);
    // If no leader is ever elected, or the nodes crash, the run ends before the clients start.
    if (!(await Promise.race([started, outcome.then(() => false)]))) return;
    const ended = await Promise.allSettled([cluster.sleep(durationMs), Promise.resolve().then(during)]);
    driver.finish();
    const failed = ended.find(
      // `RunOver` is not a test failure. It means that a violation stopped the run early, and the returned
      // history contains the evidence.
      (result): result is PromiseRejectedResult =>
        result.status === 'rejected' && !(result.reason instanceof RunOver),
    );
    if (failed === undefined) return;
    stop('the test failed');
    await outcome;
    throw failed.reason;
  };
  time.signal.addEventListener('abort', () => stop(time.signal.reason));
  const finished = (async () => {
    await work();
    return opened.finish(await outcome, driver.executedPlan());
  })();
  // Without `await`, the function would return at once and dispose of `time` before the run ends.
  return await Promise.race([finished, time.expired]);
}

function workloadOf({ rate, concurrency, keys }: WorkloadSettings, { workload }: Plan): Plan['workload'] {
  return {
    ...workload,
    ...(rate === undefined ? {} : { rate }),
    ...(concurrency === undefined ? {} : { concurrency }),
    ...(keys === undefined ? {} : { keys }),
  };
}
