/**
 * A root shell on the machine of the engine's volumes. If the lab is not root there, a container with root's
 * rights enters the engine's file systems.
 */
import { existsSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import type { HostConfig } from 'dockerode';
import { ownShell, type RootShell } from '../loop-disk.ts';
import { isRoot } from '../process/own-user.ts';
import { runLabel, tolerate } from './engine.ts';
import { prepareBaseImage, requireWorkspace } from './images/base-image.ts';

/** A forgotten container ends after this time. */
const lifeSeconds = 86_400;

/** The rights to enter another process's file systems, and to mount loop devices there. */
const rights: HostConfig = {
  CapAdd: ['SYS_ADMIN', 'SYS_PTRACE'],
  SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
  DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
  PidMode: 'host',
};

/**
 * The parent of a container's first process, `$0`, is the engine's, and sees the machine's file systems. The
 * machine's own first process need not let anybody in.
 */
const entering = `
while read -r key value; do [ "$key" != PPid: ] || engine=$value; done <"/proc/$0/status"
exec nsenter -t "$engine" -m -- /bin/sh -c "$@"`;

/**
 * @param labels of the run, by which the container is removed
 * @param mountPoint a volume's directory, as the engine names it
 */
export async function openEngineShell(
  engine: Docker,
  labels: Record<string, string>,
  mountPoint: string,
): Promise<RootShell> {
  if (isRoot() && existsSync(mountPoint)) return ownShell;
  return containerShell(engine, labels);
}

/** The shell in the container, also for a lab that is root. */
export async function containerShell(engine: Docker, labels: Record<string, string>): Promise<RootShell> {
  const container = await startHelper(engine, labels);
  const { State: state } = await container.inspect();
  return async (script, ...parameters) => {
    const execution = await container.exec({
      Cmd: ['/bin/sh', '-c', entering, String(state.Pid), script, 'sh', ...parameters],
      AttachStdout: true,
      AttachStderr: true,
    });
    const stream = await execution.start({});
    const [output, complaint] = [new PassThrough(), new PassThrough()];
    engine.modem.demuxStream(stream, output, complaint);
    stream.once('close', () => [output, complaint].forEach((one) => one.end()));
    stream.once('end', () => [output, complaint].forEach((one) => one.end()));
    const [, complained] = await Promise.all([buffer(output), buffer(complaint)]);
    const { ExitCode: code } = await execution.inspect();
    if (code !== 0) throw new Error(`exit code ${code}\n${complained.toString()}`);
  };
}

/** Finds it, if it runs already. */
async function startHelper(engine: Docker, labels: Record<string, string>): Promise<Docker.Container> {
  const workspace = requireWorkspace('the lab is not root, and has no image of its own for it');
  const image = await prepareBaseImage(engine, workspace);
  const name = `raft-lab-${labels[runLabel]}-disks`;
  const creation = engine.createContainer({
    name,
    Labels: labels,
    Image: image,
    Entrypoint: ['sleep', String(lifeSeconds)],
    HostConfig: { ...rights, NetworkMode: 'none', LogConfig: { Type: 'none', Config: {} } },
  });
  const start = creation.then((container) => container.start());
  await tolerate(start, 409);
  return engine.getContainer(name);
}
