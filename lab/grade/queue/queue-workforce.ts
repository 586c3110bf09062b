/**
 * Workers behind a queue, on machines that come and go. The queue lies in Redis. An outcome counts only when
 * the grader has it in the journal.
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

/** A task takes seconds at least. */
const lookEveryMs = 500;
const readWorkersEveryMs = 5_000;
const tryAgainMs = 1_000;
/** When the grader is told to stop, it waits this long for a Redis that is away. */
const stopWithinMs = 2_000;
/** Redis keeps a finished task: a grader that was killed may come back for it. */
const keptForADay = { removeOnComplete: { age: 24 * 3_600 }, removeOnFail: { age: 24 * 3_600 } };

type QueuedJob = Job<QueuedTask, QueuedAnswer | null>;

/**
 * @param over ends the wait for tasks. Those under way go on: their outcomes are there when the same class is
 * graded again
 * @throws LabError if Redis cannot be reached, or lets everybody in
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
    if (!isAway) say(`Redis: ${messageOf(error)}. The class goes on when it is back.`);
    isAway = true;
  };
  const parcels = parcelsIn(redis, closed.signal, tellAway);
  const queue = new Queue<QueuedTask, QueuedAnswer | null>(queueName, { connection });
  // Both connect again by themselves.
  redis.on('error', () => undefined);
  queue.on('error', () => undefined);
  const outOfPatience = once(over, 'abort').then(() => sleep(stopWithinMs, givenUp, { ref: false }));
  /** Parcels by the folder that is in them. */
  const parcelOfFolder = new Map<string, Promise<string>>();
  let workers: readonly WorkerNote[] = [];

  const readWorkers = async (): Promise<void> => {
    workers = await workersAt(redis);
  };

  /** A folder is packed once, for as long as Redis keeps the parcel. */
  const send = async (folder: string, without: readonly string[]): Promise<string> => {
    const before = await parcelOfFolder.get(folder);
    if (before !== undefined && (await parcels.keep(before))) return before;
    const sending = parcels.send(folder, without);
    parcelOfFolder.set(folder, sending);
    // Another attempt must not get this one's failure.
    sending.catch(() => parcelOfFolder.delete(folder));
    return sending;
  };

  /** Finds the task in the queue, or else adds it. */
  const handIn = async (
    task: Task,
    { source, copy }: TaskFolders,
    { attempt, rank }: TaskTurn,
  ): Promise<Job> => {
    // The same task always has the same name. So it is done once, even if several graders hand it in.
    const jobId = hash('sha256', JSON.stringify([task, attempt])).slice(0, 32);
    const earlier = await queue.getJob(jobId);
    if (earlier !== undefined) return earlier;
    const parcel = task.kind === 'prepare' ? await send(source, leftOut) : await send(copy, []);
    return queue.add(task.kind, { task, parcel }, { jobId, priority: rank, ...keptForADay });
  };

  /** The job when it has ended, or when the grader was told to stop; undefined if Redis has lost it. */
  const untilEnded = async ({ id = '' }: Job): Promise<QueuedJob | undefined> => {
    for (;;) {
      const job: QueuedJob | undefined = await queue.getJob(id);
      if (job?.finishedOn !== undefined || job === undefined || over.aborted) return job;
      await sleep(lookEveryMs);
    }
  };

  /** Unpacks the files of an answer. False if they are not in Redis any more. */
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

  /** Undefined if the task has to be handed in again, since Redis or a worker has lost something. */
  const attemptOnce = async (
    task: Task,
    places: TaskFolders,
    turn: TaskTurn,
  ): Promise<TaskResult | undefined> => {
    const job = await untilEnded(await handIn(task, places, turn));
    isAway = false;
    if (job === undefined) return undefined;
    // A worker may be at work on it. Then it cannot be removed, and need not be.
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
    if (result === null) return failed(`the workers that had it were lost: ${job.failedReason}`);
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
    say(`No worker is there yet. On each machine that is to help: ${labCommand} worker --queue ${url}`);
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
