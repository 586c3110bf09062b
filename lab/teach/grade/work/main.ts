/**
 * The worker process, which runs grading tasks one at a time. It is a separate process, so that a large
 * history or a crash does not affect other submissions. It exits when its parent does.
 */
import { basename, dirname } from 'node:path';
import { clusterStage } from '../../../stages/cluster/cluster-stage.ts';
import { replayCommand } from '../../../support/lab-command.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { ensureHome } from './build-environment.ts';
import { calibrationOf, calibrationPlan, type Calibration } from './calibration.ts';
import { performWithControl } from './control/with-control.ts';
import type { JobOutcome } from './job-outcome.ts';
import { gradedNode, nodeUnderTest } from './node-under-test.ts';
import { ownImage, prepare } from './prepare.ts';
import { runSkeletonTests } from './skeleton-tests-job.ts';
import { runTask } from './run-task.ts';
import type { WorkerRequest, WorkerResponse } from './task.ts';
import { runCourseTests } from './course-tests-job.ts';
import { testService } from './service-jobs.ts';

/** Aborts the current task. */
let stop = new AbortController();
// Ctrl-C in the terminal also reaches the workers. They ignore it and wait for the parent's `stop` message.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => undefined);
// Exit as soon as the parent is gone. Watchdog processes clean up the clusters.
process.on('disconnect', () => process.exit(0));
process.on('message', (message) => {
  if (message === 'stop') {
    stop.abort();
    return;
  }
  stop = new AbortController();
  void handleRequest(message as WorkerRequest, stop.signal).then((response) => process.send?.(response));
});

/** A run reports each of its operations, so most reports are dropped. */
const progressEveryMs = 100;
let reportedMs = 0;

function onProgress(text: string): void {
  if (performance.now() - reportedMs < progressEveryMs) return;
  reportedMs = performance.now();
  process.send?.(text, () => undefined);
}

async function handleRequest(request: WorkerRequest, signal: AbortSignal): Promise<WorkerResponse> {
  try {
    await ensureHome();
    if (request.kind === 'calibrate') {
      const calibration = await calibrate(request, signal);
      return calibration === undefined ? { kind: 'stopped' } : { kind: 'calibration', calibration };
    }
    const outcome = await performWithControl(request.task, request.folders, (task, folders) =>
      outcomeOf({ ...request, task, folders }, signal),
    );
    return signal.aborted ? { kind: 'stopped' } : { kind: 'outcome', outcome };
  } catch (error) {
    if (signal.aborted) return { kind: 'stopped' };
    const isLabError = error instanceof LabError || !(error instanceof Error);
    return { kind: 'failed', message: isLabError ? messageOf(error) : (error.stack ?? error.message) };
  }
}

async function outcomeOf(
  { task, folders, widening }: Extract<WorkerRequest, { kind: 'task' }>,
  signal: AbortSignal,
): Promise<JobOutcome> {
  if (task.service !== undefined && task.kind === 'counterexamples')
    return testService(task, folders, { signal, onProgress });
  if (task.kind === 'prepare') return prepare(task, folders, signal);
  if (task.kind === 'course-tests') return runCourseTests(task, folders, signal);
  if (task.kind === 'skeleton-tests') return runSkeletonTests(task, folders, { signal, onProgress });
  // Build the submission's container image if this machine does not have it. The image may have been built on
  // another machine, or removed since.
  const image = await ownImage(task, folders.copy, signal);
  if (image?.problem !== undefined)
    throw new LabError(
      'image',
      `the submission's image built successfully before, but the rebuild failed: ${image.problem}`,
    );
  return runTask(await nodeUnderTest(task, folders.copy), task, folders, widening, { signal, onProgress });
}

/** The machine's speed is not known yet, so this is the largest factor that a calibration can give. */
const readyFactor = 4;

/**
 * Calibrates this machine by running the reference node on it. Throws if that node violates a safety
 * property, because no submission can then be graded here.
 */
async function calibrate(
  { cluster, runDirectory }: Extract<WorkerRequest, { kind: 'calibrate' }>,
  signal: AbortSignal,
): Promise<Calibration | undefined> {
  const context = { out: dirname(runDirectory), signal, limitFactor: readyFactor };
  const fixed = { runId: basename(runDirectory), replay: replayCommand(runDirectory) };
  const stage = await clusterStage(await gradedNode(cluster), context, {
    plan: calibrationPlan,
    fixed,
    keepGoing: true,
  });
  const { outcome, judgement } = stage.evidence;
  if (outcome.interrupted) return undefined;
  if (outcome.failure !== undefined) throw outcome.failure;
  const { facts, properties } = judgement;
  const broken = properties.find(({ outcome, concern }) => outcome === 'failed' && concern === 'safety');
  if (broken !== undefined)
    throw new LabError(
      'environment',
      `on this machine the reference node fails (${broken.name}: ${broken.evidence[0]?.summary ?? 'no evidence'}), so no submission can be graded here. The run is in ${runDirectory}.`,
    );
  return calibrationOf(facts, outcome.durationsMs.start);
}
