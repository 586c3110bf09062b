/** Runs a submission's build in its sandbox with resource limits, and checks that the node's command can be started. */
import { BuildWatch, buildLimits, type BuildEnd, type BuildLimits } from '../build-watch.ts';
import { spawnCommand } from '../process/spawn-command.ts';
import type { NodeEnd } from '../supervisor/node-host.ts';
import { diskUseOf } from '../../os/disk-bytes.ts';
import { ProcessTree } from '../../os/process-tree.ts';
import { guardStrays } from '../../os/sandbox/guard-strays.ts';
import { hasTriedNetwork } from '../../os/sandbox/has-tried-network.ts';
import { sandboxFor, type Sandbox } from '../../os/sandbox/sandbox.ts';
import { sandboxEnvironment } from '../../os/sandbox/variables.ts';
import { shellWord } from '../../support/shell-word.ts';
import { Watchdog } from '../../os/watchdog/watchdog.ts';

const kibibyte = 1_024;
const fileBlockBytes = 512;

/**
 * Applies the limits with `ulimit`, which every shell has. All processes of the build inherit them. The process in the
 * background keeps the sandbox after the build's exit, until the lab has examined it.
 */
const limitedShell = `sleep "$3" >/dev/null 2>&1 &
ulimit -d "$1" && ulimit -f "$2" && ulimit -t "$3" && ulimit -c 0 && shift 3 && exec /bin/sh -c "$1"`;

/**
 * Runs a shell command with resource limits. Afterwards, all processes that it started are killed.
 * @param place a sandbox, or the folder of a submission's copy for its usual one
 * @throws LabError `environment` if the sandbox does not start
 */
export async function limitedCommand(
  line: string,
  place: Sandbox | string,
  limits: BuildLimits,
  signal: AbortSignal,
): Promise<BuildEnd> {
  const sandbox = typeof place === 'string' ? await sandboxFor(place) : place;
  const { directory, isConfined, keepsNetwork } = sandbox;
  await using watchdog = await Watchdog.start();
  await using _ = guardStrays(sandbox, watchdog);
  const numbers = [
    limits.memoryBytes / kibibyte,
    limits.fileBytes / fileBlockBytes,
    // The CPU time limit is only a backstop for an unconfined process that escapes the cleanup.
    (2 * limits.timeMs) / 1_000,
  ].map((limit) => String(Math.ceil(limit)));
  using watch = new BuildWatch(limits, signal, () => diskUseOf(directory));
  const { root, tree, exited, finish } = await spawnCommand({
    argv: ['/bin/sh', '-c', limitedShell, 'sh', ...numbers, line],
    directory,
    environment: sandboxEnvironment(sandbox),
    sandbox,
    limits,
    onOutput: (chunk) => watch.write(chunk),
  });
  const release = watchdog.guard({ kind: 'process-tree', ...root });
  const problem = await watch.until(exited.then(problemOf));
  const isOffline = isConfined && keepsNetwork !== true && tree instanceof ProcessTree;
  const lackedNetwork = problem !== undefined && isOffline && hasTriedNetwork(tree);
  await tree.kill();
  release();
  await finish();
  return { problem, output: watch.output, ...(lackedNetwork && { lackedNetwork }) };
}

/** Returns why a command has failed, or undefined if it has succeeded. */
export function problemOf({ code, signal, limit }: NodeEnd): string | undefined {
  if (code === 0) return undefined;
  return limit ?? (signal === null ? `it exited with code ${code}` : `it was killed by ${signal}`);
}

/** Returns why a command cannot be started at all (it is missing, or not executable); undefined if it can. */
export async function whyNotStarted(
  argv: readonly [string, ...string[]],
  directory: string,
): Promise<string | undefined> {
  // The submission has other rights than the grader, and sees fewer files.
  const program = shellWord(argv[0]);
  const probe = argv[0].includes('/')
    ? `test -f ${program} && test -x ${program}`
    : `command -v -- ${program}`;
  const found = await limitedCommand(probe, directory, buildLimits, new AbortController().signal);
  return found.problem && 'there is no such program that the submission may execute';
}
