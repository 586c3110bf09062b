/**
 * A root shell on the machine that stores the container engine's volumes. If the lab is not root on that
 * machine, the shell runs in a privileged helper container, which enters the engine's mount namespace.
 */
import { existsSync } from 'node:fs';
import { PassThrough } from 'node:stream';
import type Docker from 'dockerode';
import type { HostConfig } from 'dockerode';
import { localShell, type RootShell } from '../../disks/loop-disk.ts';
import { isRoot } from '../../os/sandbox-user.ts';
import { hasLinuxFacilities } from '../../support/linux-facilities.ts';
import { messageOf } from '../../support/lab-error.ts';
import { runLabel, tolerate } from './engine.ts';
import { prepareBaseImage, requireWorkspace } from './images/base-image.ts';
import { prepareRouterImage } from './images/router-image.ts';
import { shellSession } from './shell-session.ts';

/** The helper container exits after this time, in case it is never removed. */
const helperTimeoutSeconds = 86_400;

/** The privileges needed to enter another process's mount namespace and to mount loop devices there. */
const privileges: HostConfig = {
  CapAdd: ['SYS_ADMIN', 'SYS_PTRACE'],
  SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
  DeviceCgroupRules: ['b 7:* rwm', 'c 10:237 rwm'],
  PidMode: 'host',
};

/**
 * Starts a shell in the container engine's mount namespace. `$0` is the PID of the helper container's first
 * process. Its parent process is part of the engine, and so has that namespace. PID 1 is not used instead,
 * because access to its namespace may be denied.
 */
const enterScript = `
while read -r key value; do [ "$key" != PPid: ] || engine=$value; done <"/proc/$0/status"
exec nsenter -t "$engine" -m -- /bin/sh`;

/**
 * Returns a root shell that can access the volumes: a local shell if possible, otherwise a helper container.
 * @param labels the run's labels, so that the helper container is removed with the run
 * @param mountPoint the directory of any one volume, as the container engine reports it
 */
export async function openEngineShell(
  engine: Docker,
  labels: Record<string, string>,
  mountPoint: string,
): Promise<RootShell> {
  if (hasLinuxFacilities() && isRoot() && existsSync(mountPoint)) return localShell;
  return containerShell(engine, labels);
}

/** The shell in the helper container of each run. */
const sessions = new Map<string | undefined, Promise<{ readonly shell: RootShell; end(): void }>>();

/** Returns a shell that always uses the helper container, even if the lab is root. */
export async function containerShell(engine: Docker, labels: Record<string, string>): Promise<RootShell> {
  const session = sessions.get(labels[runLabel]) ?? startSession(engine, labels);
  sessions.set(labels[runLabel], session);
  return (await session).shell;
}

/** Call this before the run's containers are removed. The engine would wait for the shell for most of a minute. */
export async function endEngineShell(runId: string): Promise<void> {
  const session = sessions.get(runId);
  sessions.delete(runId);
  (await session?.catch(() => undefined))?.end();
}

async function startSession(engine: Docker, labels: Record<string, string>) {
  const container = await startHelper(engine, labels);
  const { State: state } = await container.inspect();
  const Cmd = ['/bin/sh', '-c', enterScript, String(state.Pid)];
  const execution = await container.exec({ Cmd, AttachStdin: true, AttachStdout: true, AttachStderr: true });
  const stream = await execution.start({ hijack: true, stdin: true });
  const [output, errors] = [new PassThrough(), new PassThrough({ encoding: 'utf8' })];
  engine.modem.demuxStream(stream, output, errors);
  stream.on('error', () => undefined).on('end', () => stream.destroy());
  stream.on('close', () => output.end());
  const shell = shellSession(stream, output);
  await shell('true').catch((error: unknown) => {
    throw new Error(String(errors.read() ?? messageOf(error)));
  });
  errors.resume();
  return { shell, end: () => void stream.destroy() };
}

/** Starts the helper container, or returns it if it is already running. */
async function startHelper(engine: Docker, labels: Record<string, string>): Promise<Docker.Container> {
  // Without a registry, the router's image needs tools that this machine may lack.
  const image = await prepareRouterImage(engine).catch(() =>
    prepareBaseImage(engine, requireWorkspace('the lab is not root, and cannot build the helper image')),
  );
  const name = `raft-lab-${labels[runLabel]}-disks`;
  const creation = engine.createContainer({
    name,
    Labels: labels,
    Image: image,
    Entrypoint: ['sleep', String(helperTimeoutSeconds)],
    HostConfig: { ...privileges, NetworkMode: 'none', LogConfig: { Type: 'none', Config: {} } },
  });
  const start = creation.then((container) => container.start());
  await tolerate(start, 409);
  return engine.getContainer(name);
}
