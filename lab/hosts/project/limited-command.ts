/**
 * Runs a submission's build on this machine with resource limits, and checks that the node's command can be
 * started. Afterwards, all processes that the build or the command started are killed.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { BuildWatch, type BuildEnd, type BuildLimits } from '../build-watch.ts';
import { whyNotRunnable } from '../process/why-not-runnable.ts';
import { diskUseOf } from '../../os/disk-bytes.ts';
import { killMarked } from '../../os/kill-all.ts';
import { killGroup, processGroupOf } from '../../os/process-group.ts';
import { boundedCommand, killUser, sandboxUserOf, submissionEnvironment } from '../../os/sandbox-user.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';
import { captureOutput } from './capture-output.ts';

const kibibyte = 1_024;
const fileBlockBytes = 512;

/** Applies the limits with `ulimit`, which every shell has. All processes of the build inherit them. */
const limitedShell =
  'ulimit -d "$1" && ulimit -f "$2" && ulimit -t "$3" && ulimit -c 0 && shift 3 && exec /bin/sh -c "$1"';

/**
 * Runs a build command with resource limits. When grading as root, the build runs as the user who owns
 * `directory`. Otherwise the build runs as the current user. In that case, cleanup finds the build's
 * processes by their process group and by a marker variable in their environment.
 *
 * @param line a shell command. It runs in `directory` and inherits the environment, except for the lab's own
 * variables
 */
export async function limitedCommand(
  line: string,
  directory: string,
  limits: BuildLimits,
  signal: AbortSignal,
): Promise<BuildEnd> {
  const user = await sandboxUserOf(directory);
  const buildId = randomBytes(16).toString('hex');
  const mark = `RAFT_LAB_BUILD=${buildId}`;
  await using watchdog = await Watchdog.start();
  watchdog.guard({ kind: 'environment', variable: mark });
  if (user !== undefined) watchdog.guard({ kind: 'user', uid: user.uid });
  const environment = submissionEnvironment(user, directory);
  const numbers = [
    limits.memoryBytes / kibibyte,
    limits.fileBytes / fileBlockBytes,
    // The CPU time limit is only a backstop for processes that escape cleanup. Escaping is rare, because
    // cleanup also finds processes that have left the build's process group.
    (2 * limits.timeMs) / 1_000,
  ].map((limit) => String(Math.ceil(limit)));
  const command = ['/bin/sh', '-c', limitedShell, 'sh', ...numbers, line] as const;
  const [shell, ...args] = user === undefined ? command : boundedCommand(command);
  using watch = new BuildWatch(limits, signal, () => diskUseOf(directory));
  const child = spawn(shell, args, {
    cwd: directory,
    env: { ...environment, RAFT_LAB_BUILD: buildId },
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    ...user,
  });
  const drain = captureOutput(child, watch);
  const group = child.pid === undefined ? undefined : processGroupOf(child.pid);
  const problem = await watch.until(endOf(child));
  if (group !== undefined) await killGroup(group);
  await killMarked(mark);
  if (user !== undefined) await killUser(user);
  await drain();
  return { problem, output: watch.output };
}

/** Resolves when the process has exited: with the problem, or with undefined if it succeeded. */
export function endOf(child: ChildProcess): Promise<string | undefined> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, by) => {
      if (code === 0) resolve(undefined);
      else resolve(by === null ? `it exited with code ${code}` : `it was killed by ${by}`);
    });
  });
}

/**
 * Returns why a command cannot be started at all (it is missing, or not executable); undefined if it can. The
 * started process is killed at once.
 */
export async function whyNotStarted(
  [program, ...args]: readonly [string, ...string[]],
  directory: string,
): Promise<string | undefined> {
  const problem = await whyNotRunnable([program, ...args], directory, process.env.PATH);
  if (problem !== undefined) return problem;
  const user = await sandboxUserOf(directory);
  const child = spawn(program, args, {
    ...user,
    cwd: directory,
    env: { PATH: process.env.PATH },
    detached: true,
    stdio: 'ignore',
  });
  if (child.pid !== undefined) {
    await killGroup(processGroupOf(child.pid));
    if (user !== undefined) await killUser(user);
    return undefined;
  }
  return new Promise((resolve) => child.once('error', (error) => resolve(error.message)));
}
