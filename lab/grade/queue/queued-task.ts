/** Tasks in the queue, and their answers. */
import type { Redis } from 'ioredis';
import { labVersion } from '../../support/lab-version.ts';
import type { WorkerAnswer, Task } from '../work/task.ts';
import type { TaskResult, WorkerNote } from '../work/workforce.ts';

/** Workers of another version would judge otherwise, and take none of its tasks. */
export const queueName = `raft-lab-${labVersion()}`;

/** Each worker keeps a note about itself under its own key. When the note has expired, the worker is gone. */
export const workersKey = `${queueName}:worker:`;
export const workerTellsEveryMs = 5_000;

/** The notes of the workers that are there, by name. */
export async function workersAt(redis: Redis): Promise<WorkerNote[]> {
  const keys = await redis.keys(`${workersKey}*`);
  const notes = keys.length === 0 ? [] : await redis.mget(keys);
  return notes
    .flatMap((note) => (note === null ? [] : [JSON.parse(note) as WorkerNote]))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
}

export interface QueuedTask {
  readonly task: Task;
  /** The parcel with the submission as it was handed in, to be prepared, or else with its built copy. */
  readonly parcel: string;
}

export interface QueuedAnswer extends Pick<TaskResult, 'ms' | 'by'> {
  readonly answer:
    | Exclude<WorkerAnswer, { kind: 'calibration' | 'stopped' }>
    /** The task's parcel was gone. */
    | { readonly kind: 'lacks-parcel' };
  /** The parcel with files for the outputs. */
  readonly outputs?: string | undefined;
  /** The parcel with the built copy. */
  readonly copy?: string | undefined;
}
