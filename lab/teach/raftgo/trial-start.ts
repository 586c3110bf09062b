/** Starts a student's Raft outside any cluster, in the built program's own modes for that. */
import { spawn } from 'node:child_process';
import { mkdtempDisposable, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { LabError } from '../../support/lab-error.ts';

export interface TrialOptions {
  readonly env?: Readonly<Record<string, string>> | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * With one of these environments, the program calls `Make` as that member of three, and exits soon after. Some
 * solutions do part of their setup only on one node.
 */
export const memberTrials = ['0', '1', '2'].map((me) => ({ RAFT_LAB_MEMBER: me }));

/** Only ends a hang. It must exceed a program's start on a busy machine. */
const timeoutMs = 30_000;

/**
 * Runs the program as a process. Outside a member's trial it runs `labrpc.Learn`, and `traits` is the text that
 * this saved, or empty if the student's Raft crashed or hung before that.
 * @throws LabError `environment` if the program cannot be executed; `interrupted`
 */
export async function runTrial(
  program: string,
  { env, signal }: TrialOptions,
): Promise<{ readonly exitCode: number | null; readonly traits: string }> {
  await using data = await mkdtempDisposable(join(dirname(program), 'data-'));
  const child = spawn(program, ['learn'], {
    env: { ...process.env, ...env, RAFT_DATA: data.path },
    stdio: 'ignore',
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
    signal,
  });
  let error: Error | undefined;
  child.on('error', (cause) => (error = cause));
  const exitCode = await new Promise<number | null>((resolve) => child.on('close', resolve));
  if (signal?.aborted === true) throw new LabError('interrupted', 'interrupted while starting your Raft');
  if (error !== undefined)
    throw new LabError(
      'environment',
      `The program that was built from your Raft cannot be executed: ${error.message}. Set TMPDIR to a folder that allows programs.`,
      { cause: error },
    );
  return { exitCode, traits: await readFile(join(data.path, 'learned.json'), 'utf8').catch(() => '') };
}
