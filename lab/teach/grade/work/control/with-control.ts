/**
 * Keeps the machine from costing points. If a submission does not build, start or keep running, that outcome counts only
 * if its toolchain is new enough, and a known-good submission builds and starts in the same place.
 */
import { dirname } from 'node:path';
import { watchCrashes, type NodeCrash } from '../../../../support/crash-watch.ts';
import { isLabNode, isSimulatedStarter } from '../../submission/submission.ts';
import { machineFault, type JobOutcome } from '../job-outcome.ts';
import { clusterFor } from '../node-under-test.ts';
import { readsSource, type Task, type TaskFolders } from '../task.ts';
import { chooseControls } from './choose-controls.ts';
import type { ControlSubmission } from './control-submission.ts';
import { likelyCauses } from './likely-causes.ts';
import { failureLines, runControl, whyOlder, type ControlSetting, type PerformTask } from './run-control.ts';

/** A passed control stands for this many times as long as it took, so that controls take 2% of the time. */
const validityFactor = 50;
/** The machine can break while it grades, so even a slow control is repeated. */
const validityMsMax = 600_000;
/** When the pass of each control expires. A failure is not kept, because the machine may be repaired at any time. */
const passedUntilMs = new Map<string, number>();

/** Performs a task, and replaces a failure that the machine may have caused. */
export async function performWithControl(
  task: Task,
  folders: TaskFolders,
  perform: PerformTask,
): Promise<JobOutcome> {
  const job = await watchCrashes(() => perform(task, folders));
  const { result: outcome, crash } = job;
  const { submission, buildSeconds, simulation } = task;
  const { manifest } = submission;
  if ('problem' in manifest || isLabNode(submission) || !needsControl(task, outcome, crash)) return outcome;
  const cluster = clusterFor(submission, task.cluster);
  const isSimulated = simulation !== undefined && cluster === 'process';
  const setting = { cluster, buildSeconds, isSimulated, copy: `${folders.copy}.control`, perform };
  const files = readsSource(task) ? folders.source : folders.copy;
  for (const control of await chooseControls(manifest, files, cluster)) {
    const key = JSON.stringify([control.name, control.manifest, cluster, isSimulated]);
    const beganMs = performance.now();
    if (beganMs < (passedUntilMs.get(key) ?? 0)) continue;
    const older = control.toolchain && (await whyOlder(control.toolchain, control, setting));
    if (older !== undefined)
      return outcome.verdict === 'pass' ? outcome : olderToolchain(older, failureLines(job));
    const failure = await runControl(control, setting);
    if (failure !== undefined) return failedControl(control, setting, failure);
    const nowMs = performance.now();
    passedUntilMs.set(key, nowMs + Math.min(validityFactor * (nowMs - beganMs), validityMsMax));
  }
  return outcome;
}

function needsControl(task: Task, outcome: JobOutcome, crash: NodeCrash | undefined): boolean {
  switch (outcome.verdict) {
    case 'pass':
      // A starter that the simulator cannot run gets other tests, even after a repair.
      return (
        task.kind === 'prepare' && isSimulatedStarter(task.submission) && outcome.whyRealTime !== undefined
      );
    case 'fail':
      return task.kind === 'prepare' || crash !== undefined;
    case 'undecided':
      return crash !== undefined;
    case 'skipped':
      return false;
    case 'examined': {
      const unmet = outcome.checks.filter(
        (check) => check.outcome !== 'pass' && check.cause !== 'feature' && check.skipped === undefined,
      );
      // The course's tests start their own nodes, so the lab sees no crash.
      if (task.kind === 'skeleton-tests') return unmet.length === outcome.checks.length;
      return crash !== undefined && unmet.length > 0;
    }
  }
}

function olderToolchain(older: string, failure: string[]): JobOutcome {
  return machineFault(
    `${older} That may be why the submission fails. Install the required version for all users, and grade again.`,
    failure,
  );
}

function failedControl({ name }: ControlSubmission, { copy }: ControlSetting, failure: string[]): JobOutcome {
  const causes = likelyCauses(dirname(copy));
  const remedy =
    causes.length > 0 ? causes.join(' ') : 'Check that its toolchain works, and is installed for all users.';
  return machineFault(
    `A known-good submission, ${name}, does not build or start on this machine. ${remedy} Then grade again.`,
    failure,
  );
}
