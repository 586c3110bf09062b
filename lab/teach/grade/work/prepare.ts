import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Manifest } from '../../../formats/manifest.ts';
import { buildLimits, imageLimits, type BuildEnd } from '../../../hosts/build-watch.ts';
import type { BuildReach } from '../../../hosts/docker/images/build-network.ts';
import { sandboxFor } from '../../../os/sandbox/sandbox.ts';
import { startLoadMeter } from '../../../os/machine-load.ts';
import { confirm, describeOverload } from '../../../support/overload.ts';
import { readHelpers } from '../../sources/helper-files.ts';
import { whyNotStarted } from '../../../hosts/project/limited-command.ts';
import { starterProject, type StarterProject } from '../../sources/plumbing.ts';
import { buildImage, imageOf, lastLines, runBuild } from '../../../hosts/project/run-build.ts';
import { starterOf } from '../../sources/starters.ts';
import { BridgeLimit } from '../../raftgo/bridge-limit.ts';
import { sourcesIn } from '../../raftgo/course-folder.ts';
import { whyGoFailed } from '../../raftgo/go-environment.ts';
import { persisterLimitIn } from '../../raftgo/own-persister.ts';
import { writeBridgeInto } from '../../raftgo/write-bridge.ts';
import { LabError } from '../../../support/lab-error.ts';
import { makeFolder, makeFoldersWritable } from '../../../support/make-folder.ts';
import { redactArguments } from '../../../support/secrets.ts';
import { copySubmission, removeLinks } from '../submission/copy-submission.ts';
import { isSimulatedStarter } from '../submission/submission.ts';
import { programOnPath } from '../submission/work-folder.ts';
import { whyEngineFailed, whyNoSpace, whyNotInstalled, whyToolIsMissing } from './build-environment.ts';
import { buildCourseCode, buildInSandbox, howToGetPackages } from './sandboxed-builds.ts';
import { buildModule } from './course-module.ts';
import { whyStarterIsReal } from './graded-testbed.ts';
import {
  failedOutcome,
  inconclusiveOutcome,
  machineFault,
  noEvidence,
  type JobOutcome,
  beyondBridge,
} from './job-outcome.ts';
import { clusterOf, goImage, nodeUnderTest } from './node-under-test.ts';
import type { Task, TaskFolders } from './task.ts';
import { prepareService } from './service-jobs.ts';

const snapshotMethod = /^func\s*\(\w+ \*Raft\)\s*(?:handle)?Snapshot\(/m;

const howToOpenNetwork = 'To let builds reach whatever this machine can, grade again with --build-network.';

type PrepareTask = Extract<Task, { kind: 'prepare' }>;

/**
 * Copies the submission, builds it, and checks that its command starts. A failure includes the last lines of
 * the build output.
 */
export async function prepare(
  task: PrepareTask,
  folders: TaskFolders,
  signal: AbortSignal,
): Promise<JobOutcome> {
  const { result, isInconclusive } = await confirm(async (factor) => {
    const buildSeconds = task.buildSeconds * factor;
    using meter = startLoadMeter();
    const result = await prepareOnce({ ...task, buildSeconds }, folders, signal);
    const load = meter.lap();
    const hasTimedOut = result.verdict === 'fail' && load.ms >= buildSeconds * 1_000;
    return { result, timingFailures: hasTimedOut ? [{ kind: 'timeout', load }] : [] };
  }, 'longer-limits');
  return isInconclusive
    ? inconclusiveOutcome('build', describeOverload('the build ran out of time'))
    : result;
}

/** A starter that cannot be simulated inside the lab's plumbing may need its own, so it is built as it was submitted. */
async function prepareOnce(
  task: PrepareTask,
  folders: TaskFolders,
  signal: AbortSignal,
): Promise<JobOutcome> {
  const { manifest } = task.submission;
  if ('problem' in manifest) return failedOutcome('raft-lab.json', manifest.problem);
  if (task.service !== undefined) return prepareService(task, manifest, folders, signal);
  const asSubmitted = (): Promise<JobOutcome> => buildCopy(task, manifest, folders, signal);
  if (task.simulation === undefined || !isSimulatedStarter(task.submission)) return asSubmitted();
  const inRealTime = async (why: string): Promise<JobOutcome> => {
    const outcome = await asSubmitted();
    return outcome.verdict === 'pass' ? withClock(outcome, why) : outcome;
  };
  if (clusterOf(manifest, task.cluster) !== 'process')
    return inRealTime('a starter in containers does not run in virtual time');
  const starter = await starterOf(folders.source, manifest);
  if (starter === undefined) return inRealTime("it lacks the student's file of a starter, such as raft.py");
  const project = await starterProject(folders.source, starter, manifest);
  const outcome = await buildCopy(task, project.manifest, folders, signal, project);
  const isChanged = project.replaced.length > 0;
  if (outcome.verdict === 'fail' && isChanged) return inRealTime("it does not build with the lab's plumbing");
  if (outcome.verdict !== 'pass') return outcome;
  const why = await whyStarterIsReal(project, await readHelpers(folders.source, starter), folders.copy);
  if (why !== undefined) return isChanged ? inRealTime(why) : withClock(outcome, why);
  return { ...outcome, isSimulated: true, plumbing: { manifest: project.manifest, edited: project.edited } };
}

async function buildCopy(
  submitted: PrepareTask,
  manifest: Manifest,
  { source, copy, outputs }: TaskFolders,
  signal: AbortSignal,
  project?: StarterProject,
): Promise<JobOutcome> {
  const task = { ...submitted, submission: { ...submitted.submission, manifest } };
  const { cluster: preferred, buildSeconds, log } = task;
  const cluster = clusterOf(manifest, preferred);
  if (cluster === undefined)
    return inconclusiveOutcome(
      'raft-lab.json',
      'Grading runs in containers, but the manifest names neither an image nor a dockerfile.',
    );
  const logFile = join(outputs, log);
  await makeFolder(dirname(logFile));
  const { image, course } = manifest;
  const limits = { ...buildLimits, timeMs: buildSeconds * 1_000 };
  /**
   * Saves the build output to the log file. Resolves with the job's outcome if the build failed, and with
   * undefined if it succeeded.
   */
  const failureOf = async (end: BuildEnd, describe: (problem: string) => string) => {
    const { problem, output, lackedNetwork } = end;
    await writeFile(logFile, output);
    if (problem === undefined) return undefined;
    if (lackedNetwork === true)
      return machineFault(
        cluster === 'process' ? howToGetPackages : `${describe(problem)}. ${howToOpenNetwork}`,
        lastLines(output),
      );
    const goProblem = course === undefined ? undefined : whyGoFailed(output);
    const toolProblem = cluster === 'process' ? whyToolIsMissing(output, copy) : undefined;
    const machineProblem = goProblem ?? toolProblem ?? whyNoSpace([copy, tmpdir()]);
    if (machineProblem !== undefined) return inconclusiveOutcome('build', machineProblem);
    const limit = course === undefined ? undefined : persisterLimitIn(course, output);
    if (limit !== undefined) return beyondBridge(limit);
    return failedOutcome('build', describe(problem), lastLines(output));
  };
  let build = manifest.build;
  let end: BuildEnd | undefined;
  try {
    await copySubmission(source, copy, async (temporary) => {
      await project?.writeInto(temporary);
      if (course === undefined) return;
      await removeLinks(temporary);
      build = await writeBridgeInto(temporary, course);
      // Before the copy goes to a sandbox user, so that the build can use the grader's Go cache.
      if (cluster === 'process') end = await buildCourseCode(build, temporary, { limits, signal });
    });
  } catch (error) {
    if (error instanceof BridgeLimit) return beyondBridge(error);
    if (!(error instanceof LabError && error.code === 'usage')) throw error;
    return failedOutcome('build', error.message);
  }
  if (build !== undefined) {
    const inImage = manifest.buildImage ?? image ?? (course === undefined ? undefined : goImage);
    const reach = course === undefined ? await reachOf(copy) : undefined;
    end ??= await (cluster === 'process'
      ? buildInSandbox(build, copy, project, { limits, signal })
      : runBuild({ line: build, directory: copy, cluster, image: inImage, limits, reach, signal }));
    await makeFoldersWritable(copy);
    // The message omits the build command for a student's raft.go, because the lab generated that command and
    // it would not help the student.
    const line = course === undefined ? `, running ${build}` : '';
    const failure = await failureOf(end, (problem) => `It does not build: ${problem}${line}`);
    if (failure !== undefined) return failure;
  }
  const built = await ownImage(task, copy, signal);
  const engineProblem = built && whyEngineFailed(built);
  if (engineProblem !== undefined) return inconclusiveOutcome('build', engineProblem);
  const failure = built && (await failureOf(built, (problem) => `Its image does not build: ${problem}`));
  if (failure !== undefined) return failure;
  const started = await tryCommand(task, copy);
  if (started.verdict !== 'pass' || course === undefined) return started;
  const hasStub = (await sourcesIn(join(copy, course))).some(({ text }) => snapshotMethod.test(text));
  const outcome: JobOutcome = hasStub ? started : { ...started, predatesSnapshots: true };
  if (task.simulation === undefined) return outcome;
  const whyRealTime = await buildModule({
    source,
    copy,
    course,
    cluster,
    image: manifest.buildImage ?? goImage,
    limits,
    signal,
  });
  return withClock(outcome, whyRealTime);
}

function withClock(outcome: JobOutcome, whyRealTime: string | undefined): JobOutcome {
  return whyRealTime === undefined ? { ...outcome, isSimulated: true } : { ...outcome, whyRealTime };
}

/**
 * Builds the image of a submission that has a Dockerfile, unless this machine has it already. Resolves with
 * undefined if there is none to build.
 */
export async function ownImage(
  { submission: { manifest, digest }, cluster, buildSeconds }: Task,
  copy: string,
  signal: AbortSignal,
): Promise<BuildEnd | undefined> {
  if ('problem' in manifest || manifest.dockerfile === undefined) return undefined;
  if (clusterOf(manifest, cluster) !== 'docker') return undefined;
  return buildImage({
    directory: copy,
    dockerfile: manifest.dockerfile,
    tag: imageOf(digest),
    isTagOfContent: true,
    limits: imageLimits(buildSeconds),
    reach: await reachOf(copy),
    signal,
  });
}

async function reachOf(copy: string): Promise<BuildReach> {
  return (await sandboxFor(copy)).buildsHaveNetwork ? 'open' : 'registries';
}

/** Checks that the submission's node can be started. */
async function tryCommand(task: Task, copy: string): Promise<JobOutcome> {
  let source;
  try {
    ({ source } = await nodeUnderTest(task, copy));
  } catch (error) {
    if (!(error instanceof LabError && error.code === 'usage')) throw error;
    return failedOutcome('raft-lab.json', error.message);
  }
  // The lab's own node has no folder, and needs no sandbox.
  if (source.kind === 'image' || source.directory === undefined) return { verdict: 'pass', ...noEvidence };
  const problem = await whyNotStarted(source.argv, source.directory);
  if (problem === undefined) return { verdict: 'pass', ...noEvidence };
  const program = programOnPath(source.argv[0]);
  if (program !== undefined)
    return inconclusiveOutcome(
      'start',
      `Submissions cannot start ${program} (${problem}): install it for all users, in a folder that the sandbox shows (docs/teach/large-classes.md#what-a-submission-sees).`,
    );
  const notInstalled = whyNotInstalled(source.argv[0], copy);
  if (notInstalled !== undefined) return inconclusiveOutcome('start', notInstalled);
  return failedOutcome(
    'start',
    `Its command cannot be started: ${problem}, running ${redactArguments(source.argv).join(' ')}`,
  );
}
