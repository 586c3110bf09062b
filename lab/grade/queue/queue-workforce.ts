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
import { labCommand } from '../../support/lab-command.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { leftOut } from '../submission/read-submission.ts';
import type { TaskFolders, Task } from '../work/task.ts';
import type { TaskResult, TaskTurn, WorkerNote, Workforce } from '../work/workforce.ts';
import { parcelsIn } from './parcels.ts';
import { queueName, workersAt, type QueuedAnswer, type QueuedTask } from './queued-task.ts';
import { redisAt } from './redis.ts';

/** How often a task's state is polled. Tasks take several seconds at least. */
const lookEveryMs = 500;
const readWorkersEveryMs = 5_000;
const tryAgainMs = 1_000;
/** On shutdown, the grader waits at most this long for an unreachable Redis. */
const stopWithinMs = 2_000;
/**
 * Finished tasks stay in Redis for a day, so that a grader that was killed can still collect their results.
 */
const keptForADay = { removeOnComplete: { age: 24 * 3_600 }, removeOnFail: { age: 24 * 3_600 } };

type QueuedJob = Job<QueuedTask, QueuedAnswer | null>;

/**
 * @param shutdown stops waiting for tasks. Running tasks continue, and their outcomes are collected when the
 * same class is graded again
 * @throws LabError if Redis cannot be reached, or requires no password
 */
export async function queueWorkforce(
  url: string,
  over: AbortSignal,
  say: (line: string) => void,
): Promise<Workforce> {
  const closed = new AbortController();
  const connection = await redisAt(url, closed.signal);
  const redis = new Redis(connection);
  let isAway = false;
  const tellAway = (error: unknown): void => {
    if (!isAway) say(`Redis: ${messageOf(error)}. Grading resumes when Redis is available again.`);
    isAway = true;
  };
  const parcels = parcelsIn(redis, closed.signal, tellAway);
  const queue = new Queue<QueuedTask, QueuedAnswer | null>(queueName, { connection });
  // Both clients reconnect automatically.
  redis.on('error', () => undefined);
  queue.on('error', () => undefined);
  const outOfPatience = once(over, 'abort').then(() => sleep(stopWithinMs, givenUp, { ref: false }));
  /** The name of each uploaded folder's bundle, by folder path. */
  const parcelOfFolder = new Map<string, Promise<string>>();
  let workers: readonly WorkerNote[] = [];

  const readWorkers = async (): Promise<void> => {
    workers = await workersAt(redis);
  };

  /** Uploads a folder, unless its earlier bundle is still in Redis. */
  const send = async (folder: string, without: readonly string[]): Promise<string> => {
    const before = await parcelOfFolder.get(folder);
    if (before !== undefined && (await parcels.keep(before))) return before;
    const sending = parcels.send(folder, without);
    parcelOfFolder.set(folder, sending);
    // A failed upload is not cached, so that the next attempt uploads again.
    sending.catch(() => parcelOfFolder.delete(folder));
    return sending;
  };

  /** Returns the task's job in the queue, and adds it if it is not there yet. */
  const handIn = async (
    task: Task,
    { source, copy }: TaskFolders,
    { attempt, rank }: TaskTurn,
  ): Promise<Job> => {
    // The job id is a hash of the task, so the task runs only once even if several graders enqueue it.
    const jobId = hash('sha256', JSON.stringify([task, attempt])).slice(0, 32);
    const earlier = await queue.getJob(jobId);
    if (earlier !== undefined) return earlier;
    const parcel = task.kind === 'prepare' ? await send(source, leftOut) : await send(copy, []);
    return queue.add(task.kind, { task, parcel }, { jobId, priority: rank, ...keptForADay });
  };

  /**
   * Waits until the job finishes or the grader shuts down. Returns undefined if the job has disappeared from
   * Redis.
   */
  const untilEnded = async ({ id = '' }: Job): Promise<QueuedJob | undefined> => {
    for (;;) {
      const job: QueuedJob | undefined = await queue.getJob(id);
      if (job?.finishedOn !== undefined || job === undefined || over.aborted) return job;
      await sleep(lookEveryMs);
    }
  };

  /** Downloads the files of a result. Returns false if they are no longer in Redis. */
  const receiveFiles = async (
    { outputs, copy }: QueuedAnswer,
    task: Task,
    places: TaskFolders,
  ): Promise<boolean> => {
    if (copy !== undefined) {
      if (!(await parcels.openCopy(copy, places.copy))) return false;
      parcelOfFolder.set(places.copy, Promise.resolve(copy));
    }
    if (outputs === undefined) return true;
    if (task.kind === 'plan') await rm(join(places.outputs, task.run), { recursive: true, force: true });
    if (!(await parcels.open(outputs, places.outputs))) return false;
    await parcels.drop(outputs);
    return true;
  };

  /** Returns undefined if the task must be enqueued again, because its job or one of its bundles was lost. */
  const attemptOnce = async (
    task: Task,
    places: TaskFolders,
    turn: TaskTurn,
  ): Promise<TaskResult | undefined> => {
    const job = await untilEnded(await handIn(task, places, turn));
    isAway = false;
    if (job === undefined) return undefined;
    // Removal fails while a worker is running the job, which is harmless.
    const forget = (): Promise<void> => job.remove().catch(() => undefined);
    const result = job.returnvalue;
    if (
      result !== null &&
      result.answer.kind !== 'lacks-parcel' &&
      (await receiveFiles(result, task, places))
    )
      return { answer: result.answer, ms: result.ms, by: result.by, forget };
    await forget();
    if (job.finishedOn === undefined) return givenUp;
    if (result === null) return failed(`every worker that ran this task was lost: ${job.failedReason}`);
    parcelOfFolder.clear();
    return undefined;
  };

  const untilAnswered: Workforce['do'] = async (task, places, turn) => {
    for (;;) {
      try {
        const answer = await attemptOnce(task, places, turn);
        if (answer !== undefined) return answer;
      } catch (error) {
        if (over.aborted) return givenUp;
        if (error instanceof LabError) return failed(error.message);
        tellAway(error);
        await sleep(tryAgainMs);
      }
    }
  };

  const look = setInterval(() => void readWorkers().catch(() => undefined), readWorkersEveryMs);
  await readWorkers();
  if (workers.length === 0)
    say(`No worker has connected yet. On each worker machine, run: ${labCommand} worker --queue ${url}`);
  return {
    do: (task, places, turn) => Promise.race([untilAnswered(task, places, turn), outOfPatience]),
    whyNoDiskFaults(cluster) {
      const skips = workers.map(({ noDiskFaults }) => noDiskFaults?.[cluster]);
      return Promise.resolve(skips.includes(undefined) ? undefined : skips[0]);
    },
    workers: () => workers,
    async [Symbol.asyncDispose]() {
      clearInterval(look);
      closed.abort();
      const closing = queue.close().catch(() => undefined);
      await Promise.race([closing, sleep(stopWithinMs, undefined, { ref: false })]);
      redis.disconnect();
    },
  };
}

const givenUp: TaskResult = { answer: { kind: 'stopped' }, ms: 0, by: { worker: 'nobody', widening: 1 } };
const failed = (message: string): TaskResult => ({ ...givenUp, answer: { kind: 'failed', message } });
