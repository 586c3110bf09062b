/** Checks once for each process that the recorder works on this machine. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildProgram } from '../os/c-program.ts';
import { RecordedDisk } from './recorded-disk.ts';
import { recorderCommand } from './recorder-command.ts';

/** Only ends a hang, so it is far above what a busy machine needs. */
const runTimeoutMs = 60_000;

let working: Promise<string> | undefined;

/**
 * Returns the path of a recorder that has recorded a trial command correctly.
 * @throws an error that says why the recorder does not work on this machine
 */
export function workingRecorder(): Promise<string> {
  return (working ??= buildProgram(new URL('recorder', import.meta.url)).then(tryOut));
}

/**
 * Runs a command under the recorder, in the data directory. `signal` kills the command.
 * @throws an error with the error output if the command fails. Its `cause` is the signal that ended it, if any.
 */
export async function runRecorded(
  disk: RecordedDisk,
  argv: readonly string[],
  signal?: AbortSignal,
): Promise<void> {
  const { program, directory } = disk.options;
  const channel = await disk.beginIncarnation();
  const start = () => {
    using files = new DisposableStack();
    const ends = channel.recorderEnds.map(({ path, flags }) => files.adopt(openSync(path, flags), closeSync));
    const [, ...options] = recorderCommand(program, { disk: [directory, '3', '4'] });
    return spawn(program, [...options, ...argv], {
      cwd: directory,
      timeout: runTimeoutMs,
      killSignal: 'SIGKILL',
      signal,
      stdio: ['ignore', 'ignore', 'pipe', ...ends],
    });
  };
  const child = start();
  let output = '';
  child.stderr?.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await once(child, 'close');
  if (child.exitCode !== 0)
    throw new Error(
      output.replace(/^recorder: /, '') || `it exited with ${child.signalCode ?? child.exitCode}`,
      { cause: child.signalCode },
    );
}

async function tryOut(program: string): Promise<string> {
  await using stack = new AsyncDisposableStack();
  const folder = await mkdtemp(join(tmpdir(), 'raft-lab-trial-'));
  stack.defer(() => rm(folder, { recursive: true, force: true }));
  const directory = join(folder, 'data');
  await mkdir(directory);
  const disk = new RecordedDisk({ program, directory, channelFolder: join(folder, 'channel') });
  stack.defer(() => disk.remove());
  await disk.mount();
  await runRecorded(disk, ['/bin/sh', '-c', 'echo trial >file']).catch(async (error: unknown) => {
    const wasKilled = error instanceof Error && error.cause === 'SIGKILL' && (await disk.hasRecorderDied());
    throw wasKilled ? new Error('it needs Linux 5.3 or newer') : error;
  });
  const { operations } = await disk.read();
  if (operations.length === 0) throw new Error('it recorded nothing in a trial run');
  return program;
}
