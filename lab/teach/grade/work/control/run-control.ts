/** Takes a control through the tasks with which grading begins, in place of a submission. */
import { hash } from 'node:crypto';
import { mkdir, mkdtempDisposable, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodesStart } from '../../../../conformance/api/checks/start.ts';
import type { Manifest } from '../../../../formats/manifest.ts';
import { lastLines } from '../../../../hosts/project/run-build.ts';
import { describeOlder } from '../../../../hosts/project/toolchains.ts';
import { watchCrashes, type NodeCrash } from '../../../../support/crash-watch.ts';
import { LabError } from '../../../../support/lab-error.ts';
import { labDigest } from '../../../../support/lab-version.ts';
import { makeFoldersWritable } from '../../../../support/make-folder.ts';
import type { JobOutcome } from '../job-outcome.ts';
import type { Task, TaskFolders } from '../task.ts';
import type { ControlSubmission } from './control-submission.ts';
import { unlessPassedRecently } from './recent-passes.ts';

export type PerformTask = (task: Task, folders: TaskFolders) => Promise<JobOutcome>;

/** What a control shares with the submission. */
interface ControlSetting extends Pick<Task, 'cluster' | 'buildSeconds'> {
  readonly isSimulated: boolean;
  /** The folder for the control's copy, beside the submission's. */
  readonly copy: string;
  readonly perform: PerformTask;
}

const log = 'build.log';

/** Returns what went wrong and the control's output, or undefined if the control builds and starts. */
export function runControl(
  control: ControlSubmission,
  setting: ControlSetting,
): Promise<string[] | undefined> {
  const { cluster, buildSeconds, isSimulated } = setting;
  const subject = [control.name, control.manifest, cluster, buildSeconds, isSimulated];
  return unlessPassedRecently(subject, () => buildAndStart(control, setting));
}

async function buildAndStart(
  control: ControlSubmission,
  setting: ControlSetting,
): Promise<string[] | undefined> {
  await using cleanup = new AsyncDisposableStack();
  const folders = await foldersFor(cleanup, control, setting);
  const { perform, isSimulated, copy } = setting;
  const isGuest = isSimulated && control.manifest.simulation !== undefined;
  const task = { ...taskFor(control.manifest, setting), ...(isGuest && { simulation: { folder: copy } }) };
  try {
    // Preparing a starter also runs it in the simulator.
    const built = await watchCrashes(() => perform({ ...task, kind: 'prepare', log }, folders));
    if (built.crash !== undefined || built.result.verdict !== 'pass') return failureLines(built);
    if (built.result.whyRealTime !== undefined) return [built.result.whyRealTime];
    const started = await watchCrashes(() =>
      perform({ ...task, kind: 'contract', checks: [nodesStart.name] }, folders),
    );
    const { result, crash } = started;
    const hasStarted =
      control.prints === undefined
        ? result.verdict === 'examined' && result.checks.every(({ outcome }) => outcome === 'pass')
        : crash?.output.includes(control.prints);
    return hasStarted === true ? undefined : failureLines(started);
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'interrupted') throw error;
    return [error.message];
  }
}

/**
 * Names both versions if the toolchain of the starter among `controls` is too old. The version is printed by a build,
 * because a submission may get another toolchain than the grader's shell.
 */
export async function whyOlder(
  controls: readonly ControlSubmission[],
  setting: ControlSetting,
): Promise<string | undefined> {
  const starter = controls.find(({ toolchain }) => toolchain !== undefined);
  if (starter?.toolchain === undefined) return undefined;
  const { toolchain } = starter;
  return unlessPassedRecently(toolchain.name, async () => {
    await using cleanup = new AsyncDisposableStack();
    const folders = await foldersFor(cleanup, starter, setting);
    const manifest = { name: 'control', build: toolchain.versionCommand, command: 'true' };
    await setting.perform({ ...taskFor(manifest, setting), kind: 'prepare', log }, folders);
    return describeOlder(toolchain, await readFile(join(folders.outputs, log), 'utf8').catch(() => ''));
  });
}

/** Describes a node's crash, or else the findings of its job. */
export function failureLines(job: { result: JobOutcome; crash: NodeCrash | undefined }): string[] {
  const { result, crash } = job;
  if (crash !== undefined) return [crash.message, ...lastLines(crash.output)];
  return result.verdict === 'examined'
    ? result.checks.filter(({ outcome }) => outcome !== 'pass').flatMap(({ text }) => lastLines(text))
    : result.findings.flatMap(({ summary, details }) => [summary, ...details]);
}

function taskFor(manifest: Manifest, { cluster, buildSeconds }: ControlSetting) {
  // The digest names the image of a control that has a Dockerfile.
  const digest = hash('sha256', JSON.stringify([labDigest(), manifest])).slice(0, 16);
  return { submission: { id: 'control', digest, manifest }, cluster, buildSeconds };
}

async function foldersFor(
  cleanup: AsyncDisposableStack,
  control: ControlSubmission,
  { copy }: ControlSetting,
): Promise<TaskFolders> {
  const { path } = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'raft-lab-control-')));
  cleanup.defer(async () => {
    await makeFoldersWritable(copy);
    await rm(copy, { recursive: true, force: true });
  });
  const source = join(path, 'source');
  await mkdir(source);
  control.write(source);
  return { source, copy, outputs: join(path, 'outputs') };
}
