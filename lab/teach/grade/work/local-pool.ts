/**
 * The worker pool on this machine. It runs tasks in child processes, and calibrates their time limits by
 * running the reference node.
 */
import { join } from 'node:path';
import type { Skip } from '../../../support/check-outcome.ts';
import { LabError } from '../../../support/lab-error.ts';
import { siblingModule } from '../../../support/sibling-module.ts';
import { isCourse } from '../submission/submission.ts';
import { wideningFor, type Widening } from './calibration.ts';
import { probeMachine } from './probe-disks.ts';
import type { GradingCluster, TaskFolders, Task } from './task.ts';
import { requireGradingSystem } from './require-grading-system.ts';
import { WorkerProcess } from './worker-process.ts';
import type { TaskResult, TaskScheduling, WorkerPool, WorkerStatus } from './worker-pool.ts';

/** How long a calibration stays valid. It expires because the machine's other load changes over time. */
const calibratedForMs = 3_600_000;
/** Maximum number of attempts at a calibration run. A run is repeated only if its worker process fails. */
const calibrationsMax = 3;

export interface LocalPoolOptions {
  readonly name: string;
  readonly processes: number;
  /** The folder for the calibration runs. */
  readonly folder: string;
  /** Aborts all running tasks. They then finish soon with the response `stopped`. */
  readonly shutdown: AbortSignal;
  readonly logLine: (line: string) => void;
}

/** Simulated course code may never need real time. If it does, the job `contract` comes first. */
function needsCalibration({ kind, submission, simulation }: Task): boolean {
  return kind === 'contract' || kind === 'plan' || simulation === undefined || !isCourse(submission);
}

export function startLocalPool({ name, processes: count, folder, shutdown, logLine }: LocalPoolOptions) {
  requireGradingSystem();
  const entry = siblingModule(import.meta.url, './main');
  const processes = Array.from({ length: count }, () => new WorkerProcess(entry));
  const free = [...processes];
  /** Tasks that are waiting for a free process, in FIFO order. */
  const waiting: ((worker: WorkerProcess) => void)[] = [];
  const measurements = new Map<GradingCluster, { readonly widening: Widening; readonly atMs: number }>();
  const probes = new Map<GradingCluster, Promise<Skip | undefined>>();
  const noDiskFaults: Partial<Record<GradingCluster, Skip>> = {};
  let measuring: Promise<void> | undefined;
  const isShuttingDown = (): boolean => shutdown.aborted;

  const acquire = async (): Promise<WorkerProcess> =>
    free.shift() ?? new Promise((resolve) => waiting.push(resolve));
  const release = (worker: WorkerProcess): void => {
    const next = waiting.shift();
    if (next === undefined) free.push(worker);
    else next(worker);
  };

  const calibrate = async (worker: WorkerProcess, cluster: GradingCluster, at: number) => {
    const runDirectory = join(folder, 'calibration', String(at));
    for (let attempt = 1; ; attempt += 1) {
      const response = await worker.do({ kind: 'calibrate', cluster, runDirectory }, shutdown);
      if (response.kind === 'calibration') return response.calibration;
      if (isShuttingDown()) return undefined;
      if (response.kind === 'failed' && attempt >= calibrationsMax)
        throw new LabError('environment', `the machine could not be calibrated: ${response.message}`);
    }
  };

  /**
   * Measures the machine's speed on all worker processes at once, so that the load is the same as during
   * grading.
   */
  const measure = async (cluster: GradingCluster): Promise<void> => {
    const all = await Promise.all(processes.map(() => acquire()));
    try {
      if (isShuttingDown()) return;
      logLine(`Calibrating: running the reference node ${count === 1 ? 'once' : `${count} times at once`}.`);
      const calibrations = await Promise.all(all.map((worker, at) => calibrate(worker, cluster, at + 1)));
      const whole = calibrations.filter((calibration) => calibration !== undefined);
      if (whole.length < all.length) return;
      const widening = wideningFor(whole);
      logLine(widening.says);
      measurements.set(cluster, { widening, atMs: performance.now() });
    } finally {
      for (const worker of all) release(worker);
    }
  };

  /** Returns the time limit factor, and calibrates first if needed. Returns undefined if aborted. */
  const wideningIn = async (cluster: GradingCluster): Promise<Widening | undefined> => {
    for (;;) {
      const measurement = measurements.get(cluster);
      if (measurement !== undefined && performance.now() - measurement.atMs < calibratedForMs)
        return measurement.widening;
      if (isShuttingDown()) return undefined;
      measuring ??= measure(cluster).finally(() => (measuring = undefined));
      await measuring;
    }
  };

  return {
    /**
     * Runs a task, after recalibrating if the last calibration has expired. `signal` aborts only this task.
     */
    async do(
      task: Task,
      folders: TaskFolders,
      {
        signal = shutdown,
        onProgress,
      }: Partial<TaskScheduling> & { readonly signal?: AbortSignal | undefined },
    ): Promise<TaskResult> {
      const widening = needsCalibration(task)
        ? await wideningIn(task.cluster)
        : (measurements.get(task.cluster)?.widening ?? wideningFor([]));
      const by = { worker: name, widening: widening?.factor ?? 1 };
      const worker = await acquire();
      const stop = AbortSignal.any([shutdown, signal]);
      try {
        if (widening === undefined || stop.aborted) return { response: { kind: 'stopped' }, ms: 0, by };
        const beganMs = performance.now();
        const response = await worker.do({ kind: 'task', task, folders, widening }, stop, onProgress);
        const ms = performance.now() - beganMs;
        if (response.kind === 'calibration') throw new TypeError('a task returned a calibration result');
        // During shutdown the result is discarded. The shutdown signal may have killed the worker or the
        // student's node directly, and that must not count as a failure of the submission.
        return { response: isShuttingDown() ? { kind: 'stopped' } : response, ms, by };
      } finally {
        release(worker);
      }
    },
    async whyNoDiskFaults(cluster: GradingCluster): Promise<Skip | undefined> {
      const probe = probes.get(cluster) ?? probeMachine(cluster);
      probes.set(cluster, probe);
      const skip = await probe;
      if (skip !== undefined) noDiskFaults[cluster] = skip;
      return skip;
    },
    workers(): readonly WorkerStatus[] {
      const latest = [...measurements.values()].at(-1)?.widening;
      return [{ name, processes: count, busy: count - free.length, measured: latest, noDiskFaults }];
    },
    async [Symbol.asyncDispose](): Promise<void> {
      await Promise.all(processes.map((worker) => worker[Symbol.asyncDispose]()));
    },
  } satisfies WorkerPool;
}
