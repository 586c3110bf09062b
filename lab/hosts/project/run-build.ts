/** Runs the steps of a manifest's build, for the user's own project and for a graded submission. */
import { spawn, type ChildProcess } from 'node:child_process';
import { BuildWatch, type BuildEnd, type BuildLimits } from '../build-watch.ts';
import type { BuiltNode } from '../choose-cluster.ts';
import type { BuildReach } from '../docker/images/build-network.ts';
import type { SubmissionImage } from '../docker/images/submission-image.ts';
import { killGroup, processGroupOf } from '../../os/process-group.ts';
import type { Sandbox } from '../../os/sandbox/sandbox.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import { captureOutput } from './capture-output.ts';
import { isLeftOut } from './file-names.ts';
import { limitedCommand, problemOf } from './limited-command.ts';

interface BuildCommand {
  /** A shell command. */
  readonly line: string;
  readonly directory: string;
  readonly cluster: BuiltNode['kind'];
  /** The image in which the build runs, if the nodes run in containers. */
  readonly image: string | undefined;
  /** Undefined for the user's own project, which is built as their shell would build it. */
  readonly limits: BuildLimits | undefined;
  /** Replaces the usual sandbox of `directory`, if the build has limits and runs as a process. */
  readonly sandbox?: Sandbox | undefined;
  /** What the build can reach, if it has limits and runs in a container. By default nothing. */
  readonly reach?: BuildReach | undefined;
  readonly signal: AbortSignal;
}

const outputLinesMax = 25;

// The modules for containers are imported lazily, because the engine's client is slow to load.
export async function runBuild(build: BuildCommand): Promise<BuildEnd> {
  const { line, directory, cluster, limits, sandbox, signal } = build;
  if (cluster === 'docker') return (await import('../docker/contained-build.ts')).containedBuild(build);
  return limits === undefined
    ? shellCommand(build)
    : limitedCommand(line, sandbox ?? directory, limits, signal);
}

/**
 * Builds a Dockerfile, from the files that grading would copy.
 * @param leftOut further files and folders to omit, relative to the project's folder
 */
export async function buildImage(
  image: Omit<SubmissionImage, 'isLeftOut'>,
  leftOut: readonly string[] = [],
): Promise<BuildEnd> {
  return (await import('../docker/images/submission-image.ts')).buildSubmissionImage({
    ...image,
    isLeftOut: (file) =>
      file.split('/').some(isLeftOut) || leftOut.some((path) => `${file}/`.startsWith(`${path}/`)),
  });
}

/** Returns the tag of the image that the lab builds from a Dockerfile. */
export const imageOf = (digest: string): string => `raft-lab/submission:${digest}`;

/** Has no limits and the whole environment. A daemon that a finished build started, such as Gradle's, keeps running. */
async function shellCommand({ line, directory, signal }: BuildCommand): Promise<BuildEnd> {
  await using watchdog = await Watchdog.start();
  using watch = new BuildWatch(undefined, signal);
  const child = spawn('/bin/sh', ['-c', line], {
    cwd: directory,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const drain = captureOutput(child, watch);
  const group = child.pid === undefined ? undefined : processGroupOf(child.pid);
  const release = group && watchdog.guard({ kind: 'process-group', ...group });
  const problem = await watch.until(endOf(child));
  if (signal.aborted && group !== undefined) await killGroup(group);
  release?.();
  await drain();
  return { problem, output: watch.output };
}

function endOf(child: ChildProcess): Promise<string | undefined> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) => resolve(problemOf({ code, signal })));
  });
}

/** Returns the end of the output of a build. */
export function lastLines(output: string): string[] {
  return output
    .split('\n')
    .filter((line) => line.trim() !== '')
    .slice(-outputLinesMax);
}
