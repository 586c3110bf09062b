/**
 * A worker pool backed by a Redis queue. Workers on other machines may join and leave at any time. An outcome
 * counts only once the grader has written it to the journal.
 */
import { hash } from 'node:crypto';
import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue, type Job } from 'bullmq';
import { Redis } from 'ioredis';
import { labCommand } from '../../../support/lab-command.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { leftOut } from '../submission/read-submission.ts';
import { readsSource, type TaskFolders, type Task } from '../work/task.ts';
import type { TaskResult, TaskScheduling, WorkerStatus, WorkerPool } from '../work/worker-pool.ts';
import { createBundleStore } from './bundles.ts';
import {
  queueName,
  readForeignWorkers,
  readWorkerStatuses,
  type QueuedResult,
  type QueuedTask,
} from './queued-task.ts';
import { connectionOptions } from './redis.ts';

/** How often a task's state is polled. Faster polling would gain little, since tasks take several seconds. */
const pollIntervalMs = 500;
/** As often as the workers publish their status. */
const readWorkersEveryMs = 5_000;
/** Spares a Redis that is in trouble, and is short beside a task. */
const retryDelayMs = 1_000;
/** On shutdown, the grader waits at most this long for an unreachable Redis. */
const stopTimeoutMs = 2_000;
/**
 * Finished tasks stay in Redis for a day, so that a grader that was killed can still collect their results.
 */
const retention = { removeOnComplete: { age: 24 * 3_600 }, removeOnFail: { age: 24 * 3_600 } };

type QueuedJob = Job<QueuedTask, QueuedResult | null>;

/**
 * @param shutdown when aborted, the pool stops waiting for tasks. Running tasks continue on the workers, and
 * their outcomes are collected when grading is resumed
 * @throws LabError if Redis cannot be reached, or accepts connections without a password
 */
export async function createQueuePool(
  url: string,
  shutdown: AbortSignal,
  logLine: (line: string) => void,
): Promise<WorkerPool> {
  const closed = new AbortController();
  const connection = await connectionOptions(url, closed.signal);
  const redis = new Redis(connection);
  let isUnreachable = false;
  const reportOutage = (error: unknown): void => {
    if (!isUnreachable) logLine(`Redis: ${messageOf(error)}. Grading resumes when Redis is available again.`);
    isUnreachable = true;
  };
  const bundles = createBundleStore(redis, closed.signal, reportOutage);
  const queue = new Queue<QueuedTask, QueuedResult | null>(queueName, { connection });
  // Both clients reconnect automatically.
  redis.on('error', () => undefined);
  queue.on('error', () => undefined);
  const shutdownTimeout = once(shutdown, 'abort').then(() => sleep(stopTimeoutMs, stopped, { ref: false }));
  /** Maps the path of each uploaded folder to the name of its bundle (a tar archive in Redis). */
  const bundleByFolder = new Map<string, Promise<string>>();
  let workers: readonly WorkerStatus[] = [];
  const reportedWorkers = new Set<string>();

  const readWorkers = async (): Promise<void> => {
    workers = await readWorkerStatuses(redis);
    for (const { name, queue: other } of await readForeignWorkers(redis)) {
      const line = `The worker ${name} gets no jobs, because it runs ${other} and this is ${queueName}. Install the same commit or package on both machines, and restart the worker.`;
      if (!reportedWorkers.has(line)) logLine(line);
      reportedWorkers.add(line);
    }
  };

  /** Uploads a folder as a bundle and returns its name. Reuses an earlier upload that is still in Redis. */
  const upload = async (folder: string, excludedNames: readonly string[]): Promise<string> => {
    const before = await bundleByFolder.get(folder);
    if (before !== undefined && (await bundles.refresh(before))) return before;
    const sending = bundles.upload(folder, excludedNames);
    bundleByFolder.set(folder, sending);
    // A failed upload is not cached, so that the next attempt uploads again.
    sending.catch(() => bundleByFolder.delete(folder));
    return sending;
  };

  /** Adds a BullMQ job for the task to the queue, unless that job already exists. Returns the job. */
  const enqueue = async (
    task: Task,
    { source, copy }: TaskFolders,
    { attempt, rank }: TaskScheduling,
  ): Promise<Job> => {
    // The job id is a hash of the task, so the task runs only once even if several graders enqueue it.
    const jobId = hash('sha256', JSON.stringify([task, attempt])).slice(0, 32);
    const earlier = await queue.getJob(jobId);
    if (earlier !== undefined) return earlier;
    const bundle = readsSource(task) ? await upload(source, leftOut) : await upload(copy, []);
    return queue.add(task.kind, { task, parcel: bundle }, { jobId, priority: rank, ...retention });
  };

  /**
   * Waits until the job finishes or the grader shuts down. Returns undefined if the job has disappeared from
   * Redis.
   */
  const waitUntilFinished = async ({ id = '' }: Job): Promise<QueuedJob | undefined> => {
    for (;;) {
      const job: QueuedJob | undefined = await queue.getJob(id);
      if (job?.finishedOn !== undefined || job === undefined || shutdown.aborted) return job;
      await sleep(pollIntervalMs);
    }
  };

  /** Downloads the files of a result. Returns false if they are no longer in Redis. */
  const downloadFiles = async (
    { outputs, copy }: QueuedResult,
    task: Task,
    folders: TaskFolders,
  ): Promise<boolean> => {
    if (copy !== undefined) {
      if (!(await bundles.downloadCopy(copy, folders.copy))) return false;
      bundleByFolder.set(folders.copy, Promise.resolve(copy));
    }
    if (outputs === undefined) return true;
    if ('run' in task) await rm(join(folders.outputs, task.run), { recursive: true, force: true });
    if (!(await bundles.download(outputs, folders.outputs))) return false;
    await bundles.remove(outputs);
    return true;
  };

  /**
   * Enqueues the task and waits for its result. Returns undefined if Redis lost the job or its uploaded
   * files, in which case the task must be enqueued again.
   */
  const attemptOnce = async (
    task: Task,
    folders: TaskFolders,
    scheduling: TaskScheduling,
  ): Promise<TaskResult | undefined> => {
    const job = await waitUntilFinished(await enqueue(task, folders, scheduling));
    isUnreachable = false;
    if (job === undefined) return undefined;
    // Removal fails while a worker is running the job, which is harmless.
    const forget = (): Promise<void> => job.remove().catch(() => undefined);
    const result = job.returnvalue;
    if (
      result !== null &&
      result.answer.kind !== 'lacks-parcel' &&
      (await downloadFiles(result, task, folders))
    )
      return { response: result.answer, ms: result.ms, by: result.by, forget };
    await forget();
    if (job.finishedOn === undefined) return stopped;
    if (result === null) return failed(`every worker that ran this task was lost: ${job.failedReason}`);
    bundleByFolder.clear();
    return undefined;
  };

  const runUntilResult: WorkerPool['do'] = async (task, folders, scheduling) => {
    for (;;) {
      try {
        const result = await attemptOnce(task, folders, scheduling);
        if (result !== undefined) return result;
      } catch (error) {
        if (shutdown.aborted) return stopped;
        if (error instanceof LabError) return failed(error.message);
        reportOutage(error);
        await sleep(retryDelayMs);
      }
    }
  };

  const workerPoll = setInterval(() => void readWorkers().catch(() => undefined), readWorkersEveryMs);
  await readWorkers();
  if (workers.length === 0)
    logLine(
      `No worker has connected yet. On each worker machine, run: ${labCommand} grade --worker --queue ${url}`,
    );
  return {
    do: (task, folders, scheduling) =>
      Promise.race([runUntilResult(task, folders, scheduling), shutdownTimeout]),
    whyNoDiskFaults(cluster) {
      const skips = workers.map(({ noDiskFaults }) => noDiskFaults?.[cluster]);
      return Promise.resolve(skips.includes(undefined) ? undefined : skips[0]);
    },
    workers: () => workers,
    async [Symbol.asyncDispose]() {
      clearInterval(workerPoll);
      closed.abort();
      const closing = queue.close().catch(() => undefined);
      await Promise.race([closing, sleep(stopTimeoutMs, undefined, { ref: false })]);
      redis.disconnect();
    },
  };
}

const stopped: TaskResult = { response: { kind: 'stopped' }, ms: 0, by: { worker: 'nobody', widening: 1 } };
const failed = (message: string): TaskResult => ({ ...stopped, response: { kind: 'failed', message } });
