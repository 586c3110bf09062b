/**
 * Builds a student's submission in a container. The container has no network of its own, and can write only to the
 * submission's folder and a small `/tmp`. It is removed afterwards, even if the lab is killed.
 */
import type { HostConfig } from 'dockerode';
import { BuildWatch, type BuildEnd, type BuildLimits } from '../build-watch.ts';
import { diskUseOf } from '../../os/disk-bytes.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { engineStatus, labelsOf, requireEngine } from './engine.ts';
import { prepareBaseImage, requireWorkspace } from './images/base-image.ts';
import { startBuildNetwork, type BuildReach } from './images/build-network.ts';
import { guardBuild } from './images/guard-build.ts';
import { LabContainer } from './lab-container.ts';
import { hardened, cpuLimit, type EngineCpus } from './limits.ts';
import { homeInside, mountedFolder } from './mounted-folder.ts';
import { requireImage } from './images/pull-image.ts';

/**
 * The size of `/tmp`. `HOME` and the compilers' temporary files are in `/tmp`, to keep them out of the
 * submission's folder.
 */
const temporaryBytes = 512 * 2 ** 20;
const noBaseImage =
  'The default build image can be created only in a checkout of Raft Lab. Set `buildImage` in raft-lab.json to an image to build in.';
/** The shell's exit code for "command not found". */
const notFoundExitCode = 127;
const memoryLimitExitCode = 250;
/**
 * Runs the build, which is `$0`. The engine reports a kill for memory also if its whole machine had none left, so
 * this script reads from the container's cgroup, of version 2 or 1, whether the build has reached its own limit.
 */
const buildScript = `
/bin/sh -c "$0" /bin/sh
code=$? kills=0 hits=0
for file in memory.events memory/memory.oom_control memory/memory.failcnt memory/memory.memsw.failcnt; do
  [ -r /sys/fs/cgroup/$file ] || continue
  while read -r name count; do
    case $name in oom_kill) kills=$count ;; oom) hits=$count ;; [1-9]*) hits=$name ;; esac
  done </sys/fs/cgroup/$file
done
[ $kills = 0 ] || [ $hits = 0 ] || code=${memoryLimitExitCode}
exit $code`;

export interface ContainedBuild {
  /** The shell command, which is run by the image's `sh`. */
  readonly line: string;
  readonly directory: string;
  /** The container image in which the build runs. Defaults to the lab's base image. */
  readonly image: string | undefined;
  /** Undefined for the user's own project, whose build also has a network. */
  readonly limits: BuildLimits | undefined;
  /** What a build with limits can reach. By default nothing. */
  readonly reach?: BuildReach | undefined;
  readonly signal: AbortSignal;
}

export async function containedBuild(build: ContainedBuild): Promise<BuildEnd> {
  const { line, directory, limits, reach, signal } = build;
  const engine = await requireEngine();
  const info = (await engine.info()) as EngineCpus;
  const image = build.image ?? (await prepareBaseImage(engine, requireWorkspace(noBaseImage)));
  await requireImage(engine, image);
  await using network = reach && (await startBuildNetwork(engine, reach));
  await using cleanup = new AsyncDisposableStack();
  const runId = await guardBuild(cleanup);
  const folder = await mountedFolder(engine, directory, '/submission');
  using watch = new BuildWatch(limits, signal, () => diskUseOf(directory));
  try {
    const container = new LabContainer(engine, image, watch)
      .withName(`raft-lab-${runId}`)
      .withLabels(labelsOf(runId))
      .withEnvironment({ HOME: homeInside })
      .withFolder(folder)
      .withNetworkMode(network?.mode ?? 'none')
      .withEntrypoint(['/bin/sh', '-c', buildScript, line])
      .withHostConfig(limits === undefined ? unlimited : limited(limits, info));
    await container.start();
    const failed = container.waitForEnd().then(({ code, isOutOfMemory }) => {
      if (code === memoryLimitExitCode && limits !== undefined)
        return `it needed more than ${limits.memoryBytes / 2 ** 20} MiB of memory`;
      if (isOutOfMemory && code !== 0)
        throw new Error("the engine's machine ran out of memory. Give the engine more memory.");
      return code === 0
        ? undefined
        : `it exited with exit code ${code}${code === notFoundExitCode ? notFound(image) : ''}`;
    });
    const end = { problem: await watch.until(failed), output: watch.output };
    return (await network?.explain(end, watch.isTimedOut)) ?? end;
  } catch (error) {
    const reason = messageOf(error);
    if (engineStatus(error) === 400 && reason.includes('/bin/sh'))
      return { problem: `there is no shell${notFound(image)}`, output: '' };
    throw new LabError('engine', `A build could not be run in a container of ${image}: ${reason}`, {
      cause: error,
    });
  }
}

function limited(limits: BuildLimits, info: EngineCpus): HostConfig {
  return {
    ...cpuLimit(info),
    Memory: limits.memoryBytes,
    MemorySwap: limits.memoryBytes,
    PidsLimit: limits.processes,
    Ulimits: [
      ...(hardened.Ulimits ?? []),
      { Name: 'fsize', Soft: limits.fileBytes, Hard: limits.fileBytes },
      { Name: 'core', Soft: 0, Hard: 0 },
    ],
    Tmpfs: { '/tmp': `rw,exec,nosuid,nodev,size=${temporaryBytes},mode=1777` },
  };
}

const unlimited: HostConfig = {
  NetworkMode: 'default',
  ReadonlyRootfs: false,
  Memory: 0,
  MemorySwap: 0,
  PidsLimit: 0,
  Ulimits: [],
  Tmpfs: {},
};

function notFound(image: string): string {
  return `: a program is missing from the image ${image}. Set \`buildImage\` to an image that has it, or build in the Dockerfile`;
}
