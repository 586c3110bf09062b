/**
 * Starts a node's command through a wrapper shell, which prepares the process and then calls `exec`. The
 * shell reports its progress on file descriptor 3. These reports let the lab distinguish a failure of the
 * shell from an exit of the node.
 */
import { constants } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { hasLinuxFacilities, requireLinux } from '../../support/linux-facilities.ts';
import type { Channel } from '../../disks/channel.ts';
import { recorderCommand } from '../../disks/recorder-command.ts';
import type { StepperOptions } from '../../disks/stepper.ts';
import type { NodeEnd } from '../supervisor/node-host.ts';
import { namespaceRemedy } from './namespaces/prerequisites.ts';
import { openOutputPipe } from './output-pipe.ts';
import { isRoot } from '../../os/sandbox-user.ts';
import { confine, killedFirst } from '../../os/sandbox/confine.ts';
import { guardLimits, type SandboxLimits } from '../../os/sandbox/limit-guard/limit-guard.ts';
import type { Sandbox } from '../../os/sandbox/sandbox.ts';
import { signalOfExitCode } from '../../os/signal-of-exit-code.ts';
import { spawnDirectly, type Child, type Spawn, type SpawnRequest } from '../../os/spawner/spawn.ts';
import { newTag, processesOf, tagCommand, type NodeProcesses, type TreeRoot } from '../../os/process-tree.ts';

type Argv = readonly [string, ...string[]];

/**
 * How long the wrapper shell may take to prepare the process. It is generous, because starting a process can
 * be very slow on a busy machine.
 */
const prepareTimeoutMs = 60_000;
/**
 * How long to wait for the last output after the command exits. The wait is limited, because a descendant may
 * keep the output pipe open.
 */
const lastOutputTimeoutMs = 500;
const outputKeptCharacters = 1_000;

export interface Command {
  readonly argv: Argv;
  readonly directory: string;
  readonly environment: NodeJS.ProcessEnv;
  /** Set for the code of a submission. Otherwise the command can do whatever the lab can. */
  readonly sandbox?: Sandbox | undefined;
  /** Replaces the limits of a node's sandbox. */
  readonly limits?: SandboxLimits;
  /** A file that the command sees as `/etc/hosts`. */
  readonly hostsFile?: string | undefined;
  /** A prefix that enters the command's network namespace. */
  readonly entry?: readonly string[] | undefined;
  /** If set, the command runs under this recorder, which records the changes to `directory`. */
  readonly recorder?:
    | { readonly program: string; readonly directory: string; readonly channel: Channel }
    | undefined;
  /** If set, the command runs under this recorder, which steps its clock. */
  readonly stepper?: Pick<StepperOptions, 'program' | 'socketPath'> | undefined;
  /** The named pipe that becomes the command's standard output and standard error. By default they are sockets. */
  readonly outputPipe?: string | undefined;
  /** By default, the command is a child of the lab's own process. */
  readonly spawn?: Spawn;
  readonly onOutput?: (chunk: Buffer, isStderr: boolean) => void;
}

export interface SpawnedCommand {
  readonly root: TreeRoot;
  readonly tree: NodeProcesses;
  /** Resolves when the command's own process has exited. */
  readonly exited: Promise<NodeEnd>;
  /**
   * Call this after all the command's processes have exited. Resolves with the last output, and with
   * `wasExecuted`, which is false if the wrapper shell failed to `exec` the command.
   */
  readonly finish: () => Promise<{ readonly output: string; readonly wasExecuted: boolean }>;
}

/**
 * Starts the wrapper shell, and resolves just before the shell calls `exec` on the command. The `exec` can
 * still fail. Call `finish` on the result to find out.
 * @throws LabError `environment`
 */
export async function spawnCommand(command: Command): Promise<SpawnedCommand> {
  const { onOutput, outputPipe, spawn = spawnDirectly } = command;
  const tag = newTag();
  const prepared = Promise.withResolvers<undefined>();
  let [output, progress] = ['', ''];
  const onData = (descriptor: number, chunk: Buffer): void => {
    if (descriptor === 3) {
      progress += chunk.toString();
      prepared.resolve(undefined);
      return;
    }
    output = (output + chunk.subarray(-outputKeptCharacters).toString()).slice(-outputKeptCharacters);
    onOutput?.(chunk, descriptor === 2);
  };
  const pipe = outputPipe === undefined ? undefined : openOutputPipe(outputPipe);
  const reader = pipe?.reader.on('error', () => undefined).on('data', (chunk: Buffer) => onData(1, chunk));
  const drained = reader && new Promise((resolve) => reader.once('close', resolve));
  const child = await spawn(requestFor(command, tag), onData)
    .catch((error: unknown) => {
      throw error instanceof LabError ? error : notPrepared(command, messageOf(error));
    })
    .finally(() => pipe?.[Symbol.dispose]());
  const root = { ...child.group, tag };
  const tree = processesOf(root);
  const exited = command.sandbox?.isConfined === true ? confinedEnd(child, command) : child.exited;
  const closed = Promise.all([child.closed, drained]);
  const finish = async () => {
    await Promise.race([closed, sleep(lastOutputTimeoutMs, undefined, { ref: false })]);
    reader?.destroy();
    return { output: output.trim(), wasExecuted: !progress.includes('failed') };
  };
  await Promise.race([prepared.promise, closed, sleep(prepareTimeoutMs, undefined, { ref: false })]);
  if (progress !== '') return { root, tree, exited, finish };
  await tree.kill();
  const { code, signal } = await exited;
  throw notPrepared(command, output.trim() || `its launcher exited with ${signal ?? `exit code ${code}`}`);
}

/** Bubblewrap reports a signal as an exit code. */
async function confinedEnd({ group, exited }: Child, { limits }: Command): Promise<NodeEnd> {
  const exceededLimit = guardLimits(group, limits);
  const exit = await exited;
  const signal = exit.signal ?? signalOfExitCode(exit.code ?? 0);
  return { code: signal === null ? exit.code : null, signal, limit: exceededLimit() };
}

/**
 * Checks, before any node starts, that this machine lets the lab give each node its own `/etc/hosts`.
 * @throws LabError `environment`
 */
export async function requireOwnHosts(spawn: Spawn): Promise<void> {
  requireLinux('Running processes with an adapter (--adapter)', 'Run the nodes in containers (--image).');
  const probe = { argv: ['/bin/sh', '-c', ':'], directory: '/', hostsFile: '/etc/hosts' } as const;
  await (
    await spawnCommand({ ...probe, environment: process.env, spawn })
  ).exited;
}

function requestFor(command: Command, tag: number): SpawnRequest {
  const { directory, environment, sandbox, outputPipe, recorder } = command;
  const output = outputPipe === undefined ? 'pipe' : { path: outputPipe, flags: constants.O_WRONLY };
  const stdio = ['ignore', output, output, 'pipe', ...(recorder?.channel.recorderEnds ?? [])] as const;
  return {
    argv: wrap(command, tag),
    directory,
    environment,
    user: sandbox?.user,
    stdio,
    // The lab waits for each step of a stepped node, so that node must not wait for the lab.
    isLowPriority: command.stepper === undefined,
  };
}

function wrap(command: Command, tag: number): string[] {
  const { argv, directory, environment, sandbox, hostsFile, entry = [], recorder, stepper } = command;
  const script = [
    ...(hasLinuxFacilities() ? [tagCommand(tag), killedFirst] : []),
    ...(hostsFile === undefined ? [] : ['mount --bind "$1" /etc/hosts || exit', 'shift']),
    'echo prepared >&3',
    // The trap runs only if `exec` fails. Bash needs `execfail` for that.
    `trap 'echo failed >&3' EXIT`,
    '[ -z "$BASH_VERSION" ] || shopt -s execfail',
    '{ exec "$@"; } 3>&-',
  ].join('\n');
  // The dash shell drops environment variables with names such as `log.level`, so restore them with `env`.
  const dropped = Object.entries(environment).filter(([name]) => !/^[a-z_]\w*$/i.test(name));
  const restore = dropped.length === 0 ? [] : ['/usr/bin/env', ...dropped.map((entry) => entry.join('='))];
  const shell: Argv = [
    '/bin/sh',
    '-c',
    script,
    'sh',
    ...(hostsFile === undefined ? [] : [hostsFile]),
    ...restore,
    ...argv,
  ];
  // The recorder starts before the shell sets the tag, so its tracer is not part of the node's process tree, nor inside a
  // sandbox. The tracer exits by itself after the node's last process. Its channel is on descriptors 4 and 5.
  const recording = recorderCommand((recorder ?? stepper)?.program ?? '', {
    disk: recorder && [recorder.directory, '4', '5'],
    socketPath: stepper?.socketPath,
  });
  // Only root may mount. Any other user becomes root in a new user namespace, which allows the mount but does
  // not change that user's file permissions.
  const asRoot = isRoot() ? [] : ['--map-root-user'];
  // With slave propagation, a disk that the lab unmounts is also unmounted in this namespace.
  const ownMounts = hostsFile === undefined ? [] : ['unshare', '--mount', '--propagation=slave', ...asRoot];
  return [
    ...entry,
    ...ownMounts,
    ...recording,
    ...(sandbox === undefined ? shell : confine(sandbox, shell, directory)),
  ];
}

function notPrepared({ hostsFile, sandbox }: Command, cause: string): LabError {
  if (sandbox?.isConfined === true)
    return new LabError('environment', `The sandbox for a submission did not start: ${cause}`);
  if (hostsFile === undefined)
    return new LabError(
      'environment',
      `The lab could not start a process for the node: ${cause}. Check this machine's limits on processes and memory (ulimit -a).`,
    );
  return new LabError(
    'environment',
    `With an adapter (--adapter) each node needs a namespace for its own /etc/hosts, and this machine refused one (${cause}). ${namespaceRemedy}`,
  );
}
