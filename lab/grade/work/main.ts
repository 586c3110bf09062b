/**
 * A process that does the tasks of a grading, one at a time. So a large history or a crash disturbs no other
 * submission, and the process ends when the lab is gone.
 */
import { rm } from 'node:fs/promises';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { fillRunDirectory } from '../../results/run-store/run-directory.ts';
import { runInto } from '../../results/run-store/stored-run.ts';
import { judge } from '../../check/verdict.ts';
import { askRules } from './ask-rules.ts';
import { ensureHome } from './build-environment.ts';
import { examineContract } from './examine-contract.ts';
import type { JobOutcome } from './job.ts';
import { gradedClusterOptions, gradedNode, nodeUnderTest } from './node-under-test.ts';
import { ownImage, prepare } from './prepare.ts';
import { runPlan } from './run-plan.ts';
import type { WorkerAnswer, Order } from './task.ts';
import { calibrationOf, calibrationPlan, type Calibration } from './calibration.ts';

/** Of the task under way. */
let stop = new AbortController();
// The terminal's Ctrl-C reaches workers too. They wait for their parent's word.
for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => undefined);
// The lab is gone, however it went: watchdogs clear away the clusters.
process.on('disconnect', () => process.exit(0));
process.on('message', (message) => {
  if (message === 'stop') {
    stop.abort();
    return;
  }
  stop = new AbortController();
  void answerTo(message as Order, stop.signal).then((answer) => process.send?.(answer));
});

async function answerTo(order: Order, signal: AbortSignal): Promise<WorkerAnswer> {
  try {
    await ensureHome();
    if (order.kind === 'calibrate') {
      const calibration = await calibrate(order, signal);
      return calibration === undefined ? { kind: 'stopped' } : { kind: 'calibration', calibration };
    }
    const outcome = await outcomeOf(order, signal);
    return outcome === undefined || signal.aborted ? { kind: 'stopped' } : { kind: 'outcome', outcome };
  } catch (error) {
    if (signal.aborted) return { kind: 'stopped' };
    const isLabError = error instanceof LabError || !(error instanceof Error);
    return { kind: 'failed', message: isLabError ? messageOf(error) : (error.stack ?? error.message) };
  }
}

async function outcomeOf(
  { task, places, widening }: Extract<Order, { kind: 'task' }>,
  signal: AbortSignal,
): Promise<JobOutcome | undefined> {
  if (task.kind === 'prepare') return prepare(task, places, signal);
  // Another machine may have prepared it, or its image was removed since.
  const image = await ownImage(task, places.copy, signal);
  if (image?.problem !== undefined)
    throw new LabError(
      'image',
      `the submission's image was built before, and now it is not: ${image.problem}`,
    );
  const node = await nodeUnderTest(task.submission, task.cluster, places.copy);
  switch (task.kind) {
    case 'contract':
      return examineContract(node, widening, signal);
    case 'rules':
      return askRules(node, task.questions, widening, signal);
    case 'plan':
      return runPlan(node, task, places.outputs, widening, signal);
  }
}

const readyFactor = 4;

/**
 * Runs the lab's own node. If that one breaks a promise on this machine, no submission can be graded here.
 */
async function calibrate(
  { cluster, runDirectory }: Extract<Order, { kind: 'calibrate' }>,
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
      `on this machine the lab's own node does not pass (${broken.name}: ${broken.evidence[0]?.summary ?? 'no evidence'}), so nobody can be graded here; the run is in ${runDirectory}.`,
    );
  return calibrationOf(facts, outcome.durationsMs.start);
}
