import { spawn, type ChildProcess } from 'node:child_process';
import { access, constants, readdir, rm, writeFile } from 'node:fs/promises';
import { delimiter, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { stacksMark } from '../../history/stacks.ts';
import { LabError } from '../../lab-error.ts';
import { stopLimitMs, type NodeEnd, type NodeHost } from '../node-host.ts';
import type { Guest } from '../supervised-cluster.ts';
import type { Watchdog } from '../watchdog/watchdog.ts';
import { diskUseOf } from './disk-bytes.ts';
import { boundedCommand, type OwnUser, isRoot } from './own-user.ts';
import {
  catchersIn,
  killGroup,
  processGroupOf,
  signalGroup,
  stopGroup,
  type ProcessGroup,
} from './process-group.ts';
import { signalTo } from './proc.ts';

/** The last output comes after the end; a descendant that still holds the pipe must not hold up the news. */
const lastOutputTimeoutMs = 500;

/** Go ends after its stacks. Java goes on, and has printed them by then. */
const stacksTimeoutMs = 2_000;

export interface ProcessHostOptions extends Guest {
  readonly command: readonly [string, ...string[]];
  readonly directory: string;
  /** The user that runs the node, if not the lab's own. */
  readonly user: OwnUser | undefined;
  readonly dataDirectory: string;
  /** The path for the node's own hosts file, if it needs one. */
  readonly hostsFile: string;
  readonly watchdog: Watchdog;
}

/** Runs a node as a process with a group of its own. */
export function processHost(options: ProcessHostOptions): NodeHost {
  const { dataDirectory, disk, watchdog } = options;
  return {
    async start() {
      const { child, pid } = await spawnNode(options);
      const group = processGroupOf(pid);
      const release = watchdog.guard({ kind: 'process-group', ...group });
      const ended = endOf(child, group).finally(release);
      return {
        ended,
        kill: () => killGroup(group),
        async stop() {
          signalGroup(group, 'SIGTERM');
          // A paused node takes SIGTERM only when it runs again.
          signalGroup(group, 'SIGCONT');
          await Promise.race([ended, sleep(stopLimitMs, undefined, { ref: false })]);
          await killGroup(group);
        },
        async quit() {
          // It would end any other process at once, such as a shell with the node below it.
          const catchers = catchersIn(group, 'SIGQUIT');
          if (catchers.length > 0) {
            options.log.note(stacksMark);
            for (const pid of catchers) signalTo(pid, 'SIGQUIT');
            await Promise.race([ended, sleep(stacksTimeoutMs, undefined, { ref: false })]);
          }
          await killGroup(group);
        },
        pause: () => stopGroup(group),
        async resume() {
          signalGroup(group, 'SIGCONT');
          return Promise.resolve();
        },
      };
    },
    async wipe() {
      if (disk !== undefined) return disk.renew();
      // The directory itself stays: the contract says that it exists.
      for (const name of await readdir(dataDirectory))
        await rm(join(dataDirectory, name), { recursive: true, force: true });
    },
    diskBytes: async () => (await diskUseOf(dataDirectory)).bytes,
  };
}

/** Rejects with a `LabError('usage')` if the program does not exist. */
async function spawnNode(options: ProcessHostOptions): Promise<{ child: ChildProcess; pid: number }> {
  const { command, launch, hosts, hostsFile, directory, user, log } = options;
  const { arguments: more, environment } = launch();
  let argv: readonly [string, ...string[]] = [...command, ...more];
  if (hosts !== undefined) {
    await requireProgram(argv[0], directory, environment.PATH);
    argv = await withOwnHosts(argv, hostsFile, hosts, user);
  }
  const [program, ...args] = user === undefined ? argv : boundedCommand(argv);
  const child = spawn(program, args, {
    cwd: directory,
    env: environment,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    ...user,
  });
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => log.write(chunk));
    stream.on('error', () => undefined);
  }
  const { pid } = child;
  if (pid !== undefined) return { child, pid };
  throw cannotRun(program, directory, await new Promise<Error>((resolve) => child.once('error', resolve)));
}

function cannotRun(program: string, directory: string, error: Error): LabError {
  return new LabError(
    'usage',
    `cannot run ${JSON.stringify(program)} in ${directory}: ${error.message}; check the command and its path`,
    { cause: error },
  );
}

/** For a program that another one starts, which would only end without it. */
async function requireProgram(program: string, directory: string, path = ''): Promise<void> {
  const places = program.includes('/')
    ? [resolve(directory, program)]
    : path.split(delimiter).map((folder) => join(folder, program));
  const tries = await Promise.allSettled(places.map((place) => access(place, constants.X_OK)));
  if (tries.every(({ status }) => status === 'rejected'))
    throw cannotRun(program, directory, new Error('there is no such program'));
}

async function endOf(child: ChildProcess, group: ProcessGroup): Promise<NodeEnd> {
  const closed = new Promise((resolve) => child.once('close', resolve));
  const end = await new Promise<NodeEnd>((resolve) => {
    child.once('exit', (code, signal) => resolve({ code, signal }));
  });
  // Other processes of the group would hold the node's ports and pipes.
  await killGroup(group);
  await Promise.race([closed, sleep(lastOutputTimeoutMs, undefined, { ref: false })]);
  return end;
}

/**
 * Gives a node a hosts file of its own: members of one cluster tell each other names, and each of them reaches the
 * others over links of its own. Only root may lay the file over `/etc/hosts`; others do it as the root of a user
 * namespace, in which they keep their rights.
 */
async function withOwnHosts(
  argv: readonly [string, ...string[]],
  file: string,
  hosts: NonNullable<Guest['hosts']>,
  user: OwnUser | undefined,
): Promise<readonly [string, ...string[]]> {
  const lines = ['127.0.0.1 localhost', ...hosts.map(([node, host]) => `${host} ${node}`), ''];
  await writeFile(file, lines.join('\n'));
  const asRoot = isRoot() && user === undefined ? [] : ['--map-root-user'];
  const script = 'mount --bind "$0" /etc/hosts && exec "$@"';
  // A disk that the lab takes away must not stay mounted here.
  return ['unshare', '--mount', '--propagation=slave', ...asRoot, '/bin/sh', '-c', script, file, ...argv];
}
