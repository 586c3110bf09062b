/**
 * `raft-lab grade --worker`: runs tasks from the queue until it is stopped, or until this machine proves unable to
 * grade.
 */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { DelayedError, WaitingError, Worker, type Processor } from 'bullmq';
import { Redis } from 'ioredis';
import { describeSkip } from '../../../support/check-outcome.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { strictSettings, type SandboxSettings } from '../../../os/sandbox/sandbox.ts';
import { ownTemporaryFolder } from '../../../os/work-folder.ts';
import { taskNeedsDiskFaults } from '../disk-fault-items.ts';
import { clearOldCopies, hasCachedCopy, markCopy, unmarkCopy } from '../submission/copy-cache.ts';
import { sandboxedWorkFolder } from '../submission/work-folder.ts';
import { startLocalPool } from '../work/local-pool.ts';
import { clusterFor } from '../work/node-under-test.ts';
import {
  readsSource,
  type GradingCluster,
  type WorkerResponse,
  type TaskFolders,
  type Task,
} from '../work/task.ts';
import { createBundleStore, type BundleStore } from './bundles.ts';
import {
  queueName,
  readWorkerStatuses,
  workersKey,
  workerStatusIntervalMs,
  type QueuedResult,
  type QueuedTask,
} from './queued-task.ts';
import { connectionOptions } from './redis.ts';

/** If a worker does not renew its lock on a task for this long, the task is given to another worker. */
const lockDurationMs = 20_000;
/** Half the lock's duration, so that a dead worker's task does not wait much longer than its lock. */
const stalledCheckIntervalMs = 10_000;
/**
 * A task is marked as failed after this many workers have died while running it. The task is then probably
 * what kills them.
 */
const workerLossesMax = 3;
/** A task that this worker declines becomes available again after this delay. */
const declineDelayMs = 2_000;
/**
 * Maximum wait for running tasks to shut down. The limit is needed because a task cannot report its result
 * while Redis is unreachable.
 */
const closeTimeoutMs = 40_000;

export interface QueueWorkerOptions {
  readonly url: string;
  /** How submissions run on this machine. The default is the strictest. */
  readonly sandbox?: SandboxSettings;
  /** A name that is unique among the workers. */
  readonly name: string;
  readonly processes: number;
  readonly signal: AbortSignal;
  readonly logLine: (line: string) => void;
}

/** @throws LabError if Redis cannot be reached, or the reference node fails on this machine */
export async function workForQueue({
  url,
  name,
  processes,
  sandbox = strictSettings,
  signal,
  logLine,
}: QueueWorkerOptions): Promise<void> {
  /**
   * If this machine turns out to be unable to grade, this controller is aborted with the error. The worker
   * then accepts no more tasks.
   */
  const unfit = new AbortController();
  const shutdown = AbortSignal.any([signal, unfit.signal]);
  const connection = await connectionOptions(url, shutdown);
  await using cleanup = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'raft-lab-worker-'));
  cleanup.defer(() => rm(folder, { recursive: true, force: true }));
  const redis = cleanup.adopt(new Redis(connection), (client) => client.disconnect());
  const machine = cleanup.use(startLocalPool({ name, processes, folder, shutdown, logLine }));
  const bundles = createBundleStore(redis, shutdown, (error) =>
    logLine(`Redis: ${messageOf(error)}. The task waits until Redis is available again.`),
  );
  const copies = await copiesOf(sandbox, logLine);

  const announced = new Set<GradingCluster>();
  const lacksDiskFaults = async (cluster: GradingCluster): Promise<boolean> => {
    const skip = await machine.whyNoDiskFaults(cluster);
    if (skip === undefined || announced.has(cluster)) return skip !== undefined;
    announced.add(cluster);
    logLine(
      `${name}, in the ${cluster} cluster: ${describeSkip(skip)} Tasks that need disk faults go to a worker that can inject such faults. If there is no such worker, the affected rubric items are skipped.`,
    );
    return true;
  };

  const shouldDecline = async (task: Task): Promise<boolean> => {
    const cluster = clusterFor(task.submission, task.cluster);
    if (!taskNeedsDiskFaults(task) || !(await lacksDiskFaults(cluster))) return false;
    const workers = await readWorkerStatuses(redis);
    return workers.some((other) => other.name !== name && other.noDiskFaults?.[cluster] === undefined);
  };

  // Check now whether disk faults work for nodes that run as processes. For containers, the check is delayed
  // until a task needs it, because this worker may have no container engine.
  await lacksDiskFaults('process');

  const work: Processor<QueuedTask, QueuedResult> = async (job, token, jobSignal) => {
    const { task } = job.data;
    if (await shouldDecline(task)) {
      await job.moveToDelayed(Date.now() + declineDelayMs, token);
      throw new DelayedError();
    }
    const own = join(folder, job.id ?? '');
    const copy = join(copies, `${task.submission.id}-${task.submission.digest}`);
    const folders = { source: join(own, 'source'), copy, outputs: join(own, 'outputs') };
    const notRun = { ms: 0, by: { worker: name, widening: 1 } };
    try {
      if (!(await downloadFiles(bundles, job.data, folders)))
        return { ...notRun, answer: { kind: 'lacks-parcel' } };
      const done = await machine.do(task, folders, { signal: jobSignal }).catch((error: unknown) => {
        if (!(error instanceof LabError)) throw error;
        unfit.abort(error);
      });
      if (done !== undefined && done.response.kind !== 'stopped') {
        const { response, ms, by } = done;
        return { answer: response, ms, by, ...(await uploadFiles(bundles, task, response, folders)) };
      }
    } catch (error) {
      // A LabError here means that a folder is too large or the disk is full.
      if (!(error instanceof LabError)) throw error;
      return { ...notRun, answer: { kind: 'failed', message: error.message } };
    } finally {
      await rm(own, { recursive: true, force: true });
    }
    // The task was aborted here, so return it to the queue for another worker.
    await job.moveToWait(token);
    throw new WaitingError();
  };

  const queue = new Worker(queueName, work, {
    connection,
    name,
    concurrency: processes,
    lockDuration: lockDurationMs,
    stalledInterval: stalledCheckIntervalMs,
    // BullMQ counts a stall each time a job loses its worker. It allows this many, and fails the job on the
    // next.
    maxStalledCount: workerLossesMax - 1,
  });
  // Both clients reconnect automatically.
  redis.on('error', () => undefined);
  queue.on('error', () => undefined);
  queue.on('lockRenewalFailed', (jobs) =>
    jobs.forEach((job) => queue.cancelJob(job, 'another worker took over the task')),
  );
  const publishStatus = async (): Promise<void> => {
    const seconds = (3 * workerStatusIntervalMs) / 1_000;
    await redis.set(`${workersKey}${name}`, JSON.stringify(machine.workers()[0]), 'EX', seconds);
  };
  const statusTimer = setInterval(() => void publishStatus().catch(() => undefined), workerStatusIntervalMs);
  await publishStatus();
  logLine(`${name} is accepting tasks, ${processes} at a time.`);
  if (!shutdown.aborted) await once(shutdown, 'abort');
  clearInterval(statusTimer);
  await Promise.race([queue.close(), sleep(closeTimeoutMs, undefined, { ref: false })]);
  await redis.del(`${workersKey}${name}`).catch(() => undefined);
  unfit.signal.throwIfAborted();
}

/**
 * Returns the folder for built copies. Its path is the same on every machine, because a build may embed
 * absolute paths.
 */
async function copiesOf(sandbox: SandboxSettings, logLine: (line: string) => void): Promise<string> {
  const folder = await ownTemporaryFolder(`raft-lab-copies-${process.getuid?.() ?? 0}`);
  const copies = await sandboxedWorkFolder(folder, sandbox, logLine);
  await clearOldCopies(copies);
  return copies;
}

/** Downloads the files that a task needs. Returns false if its bundle no longer exists. */
async function downloadFiles(
  bundles: BundleStore,
  { task, parcel: bundle }: QueuedTask,
  folders: TaskFolders,
): Promise<boolean> {
  const { source, copy } = folders;
  if (task.kind === 'prepare') await unmarkCopy(copy);
  if (readsSource(task)) return bundles.download(bundle, source);
  if (await hasCachedCopy(copy, bundle)) return true;
  if (!(await bundles.downloadCopy(bundle, copy))) return false;
  await markCopy(copy, bundle);
  return true;
}

/** Uploads what a task produced: the built copy, and the files for the output folder. */
async function uploadFiles(bundles: BundleStore, task: Task, response: WorkerResponse, folders: TaskFolders) {
  const isBuilt =
    task.kind === 'prepare' && response.kind === 'outcome' && response.outcome.verdict === 'pass';
  const copy = isBuilt ? await bundles.upload(folders.copy) : undefined;
  if (copy !== undefined) await markCopy(folders.copy, copy);
  return { copy, outputs: existsSync(folders.outputs) ? await bundles.upload(folders.outputs) : undefined };
}
