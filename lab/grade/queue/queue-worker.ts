/** `raft-lab worker`: this machine takes tasks from the queue, until it is told to stop or is unfit for them. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DelayedError, WaitingError, Worker, type Processor } from 'bullmq';
import { Redis } from 'ioredis';
import { describeSkip } from '../../support/check-outcome.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { isRoot } from '../../cluster/process/own-user.ts';
import { ownTemporaryFolder } from '../../cluster/process/work-folder.ts';
import { taskNeedsDiskFaults } from '../disk-fault-items.ts';
import { clearOldCopies, keepsCopy, markCopy, unmarkCopy } from '../submission/kept-copies.ts';
import { reachableWork } from '../submission/reachable-folder.ts';
import { startMachine } from '../work/machine.ts';
import { clusterFor } from '../work/node-under-test.ts';
import type { ClusterWish, WorkerAnswer, TaskFolders, Task } from '../work/task.ts';
import { parcelsIn, type Parcels } from './parcels.ts';
import {
  queueName,
  workersAt,
  workersKey,
  workerTellsEveryMs,
  type QueuedAnswer,
  type QueuedTask,
} from './queued-task.ts';
import { redisAt } from './redis.ts';

/** After this silence of a worker, its task goes to another one. */
const silenceMsMax = 20_000;
const lookForSilentEveryMs = 10_000;
/** After this many lost workers, assume that the task kills them. */
const lossesMax = 3;
/** A task that this worker leaves to another one returns to the queue after this time. */
const leaveForMs = 2_000;
/** Tasks under way heal and stop first; a Redis that is away may keep them from saying so. */
const closeWithinMs = 40_000;

export interface QueueWorkerOptions {
  readonly url: string;
  /** Unique among the workers. */
  readonly name: string;
  readonly processes: number;
  readonly signal: AbortSignal;
  readonly say: (line: string) => void;
}

/** @throws LabError if Redis cannot be reached, or the lab's own node fails on this machine */
export async function workForQueue({ url, name, processes, signal, say }: QueueWorkerOptions): Promise<void> {
  /** Aborted, with the reason, if this machine turns out to be unfit to grade. Then it takes no more tasks. */
  const unfit = new AbortController();
  const over = AbortSignal.any([signal, unfit.signal]);
  const connection = await redisAt(url, over);
  await using cleanup = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'raft-lab-worker-'));
  cleanup.defer(() => rm(folder, { recursive: true, force: true }));
  const redis = cleanup.adopt(new Redis(connection), (client) => client.disconnect());
  const machine = cleanup.use(startMachine({ name, processes, folder, over, say }));
  const parcels = parcelsIn(redis, over, (error) =>
    say(`Redis: ${messageOf(error)}. The task waits until it is back.`),
  );
  const copies = await copiesOf(say);

  const announced = new Set<ClusterWish>();
  const lacksDiskFaults = async (cluster: ClusterWish): Promise<boolean> => {
    const skip = await machine.whyNoDiskFaults(cluster);
    if (skip === undefined || announced.has(cluster)) return skip !== undefined;
    announced.add(cluster);
    say(
      `${name}, in the ${cluster} cluster: ${describeSkip(skip)} Tasks that need them go to a worker that can. Without one, their items are skipped.`,
    );
    return true;
  };

  const isForAnother = async (task: Task): Promise<boolean> => {
    const cluster = clusterFor(task.submission, task.cluster);
    if (!taskNeedsDiskFaults(task) || !(await lacksDiskFaults(cluster))) return false;
    const workers = await workersAt(redis);
    return workers.some((other) => other.name !== name && other.noDiskFaults?.[cluster] === undefined);
  };

  // Containers are probed with the first task that needs it, since a worker may have no engine.
  await lacksDiskFaults('process');

  const work: Processor<QueuedTask, QueuedAnswer> = async (job, token, jobSignal) => {
    const { task } = job.data;
    if (await isForAnother(task)) {
      await job.moveToDelayed(Date.now() + leaveForMs, token);
      throw new DelayedError();
    }
    const own = join(folder, job.id ?? '');
    const copy = join(copies, `${task.submission.id}-${task.submission.digest}`);
    const places = { source: join(own, 'source'), copy, outputs: join(own, 'outputs') };
    const notRun = { ms: 0, by: { worker: name, widening: 1 } };
    try {
      if (!(await haveFiles(parcels, job.data, places)))
        return { ...notRun, answer: { kind: 'lacks-parcel' } };
      const done = await machine.do(task, places, { signal: jobSignal }).catch((error: unknown) => {
        if (!(error instanceof LabError)) throw error;
        unfit.abort(error);
      });
      if (done !== undefined && done.answer.kind !== 'stopped')
        return { ...done, answer: done.answer, ...(await sendFiles(parcels, task, done.answer, places)) };
    } catch (error) {
      // A folder that is too large, or a disk that is full.
      if (!(error instanceof LabError)) throw error;
      return { ...notRun, answer: { kind: 'failed', message: error.message } };
    } finally {
      await rm(own, { recursive: true, force: true });
    }
    // Another worker has to do it.
    await job.moveToWait(token);
    throw new WaitingError();
  };

  const queue = new Worker(queueName, work, {
    connection,
    name,
    concurrency: processes,
    lockDuration: silenceMsMax,
    stalledInterval: lookForSilentEveryMs,
    // Losses that are forgiven: BullMQ gives up at the next one.
    maxStalledCount: lossesMax - 1,
  });
  // Both connect again by themselves.
  redis.on('error', () => undefined);
  queue.on('error', () => undefined);
  queue.on('lockRenewalFailed', (jobs) =>
    jobs.forEach((job) => queue.cancelJob(job, 'another worker has it')),
  );
  const tell = async (): Promise<void> => {
    const seconds = (3 * workerTellsEveryMs) / 1_000;
    await redis.set(`${workersKey}${name}`, JSON.stringify(machine.workers()[0]), 'EX', seconds);
  };
  const telling = setInterval(() => void tell().catch(() => undefined), workerTellsEveryMs);
  await tell();
  say(`${name} takes tasks, ${processes} at a time.`);
  if (!over.aborted) await once(over, 'abort');
  clearInterval(telling);
  await Promise.race([queue.close(), sleep(closeWithinMs, undefined, { ref: false })]);
  await redis.del(`${workersKey}${name}`).catch(() => undefined);
  unfit.signal.throwIfAborted();
}

/** The same path on every machine, since a build may write absolute paths into its results. */
async function copiesOf(say: (line: string) => void): Promise<string> {
  const folder = await ownTemporaryFolder(`raft-lab-copies-${process.getuid?.() ?? 0}`);
  const copies = isRoot() ? await reachableWork(folder, say) : folder;
  await clearOldCopies(copies);
  return copies;
}

/** Lays out the files that a task needs. False if its parcel is gone. */
async function haveFiles(
  parcels: Parcels,
  { task, parcel }: QueuedTask,
  places: TaskFolders,
): Promise<boolean> {
  const { source, copy } = places;
  if (task.kind === 'prepare') {
    await unmarkCopy(copy);
    return parcels.open(parcel, source);
  }
  if (await keepsCopy(copy, parcel)) return true;
  if (!(await parcels.openCopy(parcel, copy))) return false;
  await markCopy(copy, parcel);
  return true;
}

/** Sends the files that a task made: the built copy, and those for the outputs. */
async function sendFiles(parcels: Parcels, task: Task, answer: WorkerAnswer, places: TaskFolders) {
  const isBuilt = task.kind === 'prepare' && answer.kind === 'outcome' && answer.outcome.verdict === 'pass';
  const copy = isBuilt ? await parcels.send(places.copy) : undefined;
  if (copy !== undefined) await markCopy(places.copy, copy);
  return { copy, outputs: existsSync(places.outputs) ? await parcels.send(places.outputs) : undefined };
}
