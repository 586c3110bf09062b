/** Starts a child process from a description that another process can carry out too (`spawner-process.ts`). */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync } from 'node:fs';
import { Readable } from 'node:stream';
import { clearTimeout, setTimeout } from 'node:timers';
import { processGroupOf, type ProcessGroup } from '../process-group.ts';
import type { SandboxUser } from '../sandbox-user.ts';

/** Only ends a hang. It must exceed a system tool's run on a busy machine. */
const toolTimeoutMs = 60_000;

export interface InheritedFile {
  readonly path: string;
  readonly flags: number;
}

export interface SpawnRequest {
  readonly argv: readonly string[];
  readonly directory: string;
  readonly environment: NodeJS.ProcessEnv;
  /** By default, the child runs as the lab's own user. */
  readonly user?: SandboxUser | undefined;
  /** The child's descriptors, from 0 on. A pipe on descriptor 0 stays empty, and closes when the lab exits. */
  readonly stdio: readonly ('ignore' | 'pipe' | InheritedFile)[];
  /** Whether the child should give way to the lab, if the CPU is short. Only the spawner process arranges that. */
  readonly isLowPriority?: boolean;
}

export interface ChildExit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export interface Child {
  readonly group: ProcessGroup;
  /** Rejects with a `LabError` if the lab has lost track of the child. */
  readonly exited: Promise<ChildExit>;
  /** Resolves after the exit and the last output. */
  readonly closed: Promise<unknown>;
  kill(): void;
}

export type OutputListener = (descriptor: number, chunk: Buffer) => void;

/** Starts a child in a new Unix session, so that Ctrl-C reaches only the lab. Rejects if it cannot be started. */
export type Spawn = (request: SpawnRequest, onOutput: OutputListener) => Promise<Child>;

export const spawnDirectly: Spawn = async (request, onOutput) => {
  const child = spawnWithFiles(request);
  if (child.pid === undefined) throw (await once(child, 'error'))[0];
  for (const [descriptor, stream] of child.stdio.entries())
    if (stream instanceof Readable)
      stream.on('error', () => undefined).on('data', (chunk: Buffer) => onOutput(descriptor, chunk));
  return {
    group: processGroupOf(child.pid),
    exited: new Promise((resolve) => child.once('exit', (code, signal) => resolve({ code, signal }))),
    closed: new Promise((resolve) => child.once('close', resolve)),
    kill: () => void child.kill('SIGKILL'),
  };
};

function spawnWithFiles({ argv: [program = '', ...args], ...request }: SpawnRequest): ChildProcess {
  using files = new DisposableStack();
  const open = ({ path, flags }: InheritedFile): number => {
    // A named pipe without a reader would block its writer forever, and the lab may have died since its request.
    files.adopt(openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), closeSync);
    return files.adopt(openSync(path, flags), closeSync);
  };
  const stdio = request.stdio.map((each) => (typeof each === 'string' ? each : open(each)));
  return spawn(program, args, {
    cwd: request.directory,
    env: request.environment,
    detached: true,
    stdio,
    ...request.user,
  });
}

/** Debian leaves the folder of `nft` out of an ordinary account's PATH. */
export function toolEnvironment(): NodeJS.ProcessEnv {
  return { PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
}

/** Runs one of the system's tools to its end. Rejects with the first line of its error output. */
export async function runTool(
  start: Spawn,
  argv: readonly string[],
  options: Partial<Pick<SpawnRequest, 'user' | 'environment'>> = {},
): Promise<void> {
  let errors = '';
  const child = await start(
    { argv, directory: '/', environment: toolEnvironment(), stdio: ['ignore', 'ignore', 'pipe'], ...options },
    (_, chunk) => (errors += chunk.toString()),
  );
  const limit = setTimeout(() => child.kill(), toolTimeoutMs);
  const { code, signal } = await child.exited.finally(() => clearTimeout(limit));
  if (code === 0) return;
  if (signal === null) await child.closed;
  throw new Error(/.+/.exec(errors)?.[0] ?? `${argv[0]} exited with ${signal ?? `exit code ${code}`}`);
}
