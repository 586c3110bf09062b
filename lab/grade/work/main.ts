/**
 * The worker process, which runs grading tasks one at a time. It is a separate process, so that a large
 * history or a crash does not affect other submissions. It exits when its parent does.
 */
import { rm } from 'node:fs/promises';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { fillRunDirectory } from '../../results/run-store/run-directory.ts';
import { runInto } from '../../results/run-store/stored-run.ts';
import { judge } from '../../check/verdict.ts';
import { runConformanceJob } from './run-conformance.ts';
import { ensureHome } from './build-environment.ts';
import { examineContract } from './examine-contract.ts';
import type { JobOutcome } from './job.ts';
import { gradedClusterOptions, gradedNode, nodeUnderTest } from './node-under-test.ts';
import { ownImage, prepare } from './prepare.ts';
import { runPlan } from './run-plan.ts';
import { simulateCases, simulatePlan } from './simulate-job.ts';
import type { WorkerResponse, WorkerRequest } from './task.ts';
import { calibrationOf, calibrationPlan, type Calibration } from './calibration.ts';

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

async function handleRequest(request: WorkerRequest, signal: AbortSignal): Promise<WorkerResponse> {
  try {
    await ensureHome();
    if (request.kind === 'calibrate') {
      const calibration = await calibrate(request, signal);
      return calibration === undefined ? { kind: 'stopped' } : { kind: 'calibration', calibration };
    }
    const outcome = await outcomeOf(request, signal);
    return outcome === undefined || signal.aborted ? { kind: 'stopped' } : { kind: 'outcome', outcome };
  } catch (error) {
    if (signal.aborted) return { kind: 'stopped' };
    const isLabError = error instanceof LabError || !(error instanceof Error);
    return { kind: 'failed', message: isLabError ? messageOf(error) : (error.stack ?? error.message) };
  }
}

async function outcomeOf(
  { task, folders, widening }: Extract<WorkerRequest, { kind: 'task' }>,
  signal: AbortSignal,
): Promise<JobOutcome | undefined> {
  if (task.kind === 'prepare') return prepare(task, folders, signal);
  // Build the submission's container image if this machine does not have it. The image may have been built on
  // another machine, or removed since.
  const image = await ownImage(task, folders.copy, signal);
  if (image?.problem !== undefined)
    throw new LabError(
      'image',
      `the submission's image built successfully before, but the rebuild failed: ${image.problem}`,
    );
  const node = await nodeUnderTest(task.submission, task.cluster, folders.copy);
  switch (task.kind) {
    case 'contract':
      return examineContract(node, widening, signal);
    case 'rules': {
      const inRealTime = (names: readonly string[]) => runConformanceJob(node, names, widening, signal);
      return task.simulation === undefined
        ? inRealTime(task.questions)
        : simulateCases(task.questions, { ...task.simulation, folders, signal }, inRealTime);
    }
    case 'plan': {
      const inRealTime = () => runPlan(node, task, folders.outputs, widening, signal);
      return task.simulation === undefined
        ? inRealTime()
        : simulatePlan(task, { ...task.simulation, folders, signal }, inRealTime);
    }
  }
}

const readyFactor = 4;

/**
 * Calibrates this machine by running the reference node on it. Throws if that node violates a safety
 * property, because no submission can then be graded here.
 */
async function calibrate(
  { cluster, runDirectory }: Extract<WorkerRequest, { kind: 'calibrate' }>,
  signal: AbortSignal,
): Promise<Calibration | undefined> {
  const node = await gradedNode({ cluster });
  await rm(runDirectory, { recursive: true, force: true });
  await fillRunDirectory(runDirectory, calibrationPlan);
  const outcome = await runInto(runDirectory, node, {
    plan: calibrationPlan,
    clusterOptions: gradedClusterOptions({ factor: readyFactor }),
    signal,
    keepGoing: true,
  });
  await outcome.removed;
  if (outcome.interrupted) return undefined;
  if (outcome.failure !== undefined) throw outcome.failure;
  const { facts, properties } = judge({ plan: calibrationPlan, history: outcome.history });
  const broken = properties.find(({ verdict, concern }) => verdict === 'fail' && concern === 'safety');
  if (broken !== undefined)
    throw new LabError(
      'environment',
      `on this machine the reference node fails (${broken.name}: ${broken.evidence[0]?.summary ?? 'no evidence'}), so no submission can be graded here. The run is in ${runDirectory}.`,
    );
  return calibrationOf(facts, outcome.durationsMs.start);
}
