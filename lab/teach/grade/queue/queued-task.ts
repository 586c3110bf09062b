/** The messages in the queue: tasks, their results, and worker status. */
import type { Redis } from 'ioredis';
import { labDigest, labVersion } from '../../../support/lab-version.ts';
import type { WorkerResponse, Task } from '../work/task.ts';
import type { TaskResult, WorkerStatus } from '../work/worker-pool.ts';

/** The queue's name identifies the lab's code, because a worker with other code might grade differently. */
export const queueName = `raft-lab-${labVersion()}-${labDigest()}`;

/**
 * Prefix of the Redis keys under which the workers periodically write their status. A worker whose key has
 * expired is considered dead.
 */
export const workersKey = `${queueName}:worker:`;
/** A status expires after three intervals, so a dead worker is noticed before its task's lock expires. */
export const workerStatusIntervalMs = 5_000;

/** Returns the status of every live worker, sorted by name. */
export async function readWorkerStatuses(redis: Redis): Promise<WorkerStatus[]> {
  const keys = await redis.keys(`${workersKey}*`);
  const statuses = keys.length === 0 ? [] : await redis.mget(keys);
  return statuses
    .flatMap((json) => (json === null ? [] : [JSON.parse(json) as WorkerStatus]))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns the live workers that run other code, and therefore take no tasks from this queue. */
export async function readForeignWorkers(redis: Redis): Promise<{ name: string; queue: string }[]> {
  const keys = await redis.keys('raft-lab-*:worker:*');
  return keys
    .filter((key) => !key.startsWith(workersKey))
    .map((key) => {
      const [queue = '', , ...name] = key.split(':');
      return { name: name.join(':'), queue };
    });
}

export interface QueuedTask {
  readonly task: Task;
  /**
   * The name of the bundle (a tar archive in Redis) that holds the task's files. For a `prepare` task, these
   * are the submission's sources. For other tasks, they are the built copy of the submission.
   */
  readonly parcel: string;
}

export interface QueuedResult extends Pick<TaskResult, 'ms' | 'by'> {
  readonly answer:
    | Exclude<WorkerResponse, { kind: 'calibration' | 'stopped' }>
    /** The worker could not run the task, because the task's bundle of files was no longer in Redis. */
    | { readonly kind: 'lacks-parcel' };
  /** The name of the bundle that holds the task's files for the output folder. */
  readonly outputs?: string | undefined;
  /** The name of the bundle that holds the built copy of the submission. */
  readonly copy?: string | undefined;
}
