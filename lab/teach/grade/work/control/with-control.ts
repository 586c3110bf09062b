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
import { likelyCauses } from './likely-causes.ts';
import { failureLines, runControl, whyOlder, type PerformTask } from './run-control.ts';

const checkToolchain = 'Check that its toolchain works, and is installed for all users.';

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
  const controls = await chooseControls(manifest, files, cluster);
  const older = await whyOlder(controls, setting);
  if (older !== undefined && outcome.verdict === 'pass') return outcome;
  const versions = older === undefined ? [] : [older, 'Install the required version for all users.'];
  for (const control of controls) {
    const failure = await runControl(control, setting);
    if (failure === undefined) continue;
    const failed = `A known-good submission, ${control.name}, does not build or start here.`;
    const causes = likelyCauses(dirname(setting.copy));
    const remedy = older === undefined && causes.length === 0 ? [checkToolchain] : causes;
    return machineFault([...versions, failed, ...remedy, 'Then grade again.'].join(' '), failure);
  }
  if (older === undefined) return outcome;
  return machineFault(
    [...versions, 'Then grade again, because that may be why the code fails.'].join(' '),
    failureLines(job),
  );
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
