/** Slurm's own commands, for jobs that share a name. So jobs are found again by a process that did not submit them. */
import { execFile, type ExecFileException } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { LabError } from '../../support/lab-error.ts';

/** A controller that is started anew does not answer for a while. squeue waits some seconds too. */
const attemptsMax = 5;
const attemptEveryMs = 5_000;

/** A job that has not ended. */
export interface OpenJob {
  readonly isWaiting: boolean;
  /** Slurm's word for why it waits. */
  readonly reason: string;
}

/**
 * @param script of a shell, in which `$SLURM_ARRAY_TASK_ID` is the number of its job
 * @throws LabError `environment` if Slurm does not take the jobs
 */
export async function submitJobs(name: string, script: string, options: readonly string[]): Promise<void> {
  const { problem } = await run('sbatch', ['--job-name', name, ...options], script);
  if (problem !== undefined)
    throw new LabError('environment', `Slurm does not take the jobs: ${problem}. See --slurm-options.`);
}

/**
 * The jobs that have not ended.
 * @param signal ends the retries while Slurm does not answer
 * @throws LabError `environment` if it stays silent
 */
export async function openJobs(name: string, signal: AbortSignal): Promise<readonly OpenJob[]> {
  const args = ['--all', '--array', '--noheader', '--name', name, '--format', '%T %r'];
  for (let attempt = 1; ; attempt += 1) {
    const { problem, output } = await run('squeue', args);
    if (problem === undefined) return output.split('\n').filter(Boolean).map(openJob);
    if (attempt === attemptsMax || signal.aborted)
      throw new LabError(
        'environment',
        `Slurm does not tell about jobs: ${problem}. Those that it has go on, and the same command waits for them.`,
      );
    await sleep(attemptEveryMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Jobs that wait never begin. Those that run are told to stop in good order. */
export async function cancelJobs(name: string): Promise<void> {
  await run('scancel', ['--name', name, '--state', 'PENDING']);
  // Only the lab itself: a submission that the signal reaches first would seem to have failed.
  await run('scancel', ['--name', name, '--batch', '--signal', 'TERM']);
}

function openJob(line: string): OpenJob {
  const [state, ...reason] = line.split(' ');
  return { isWaiting: state === 'PENDING', reason: reason.join(' ') };
}

/** Resolves with the output of a command, and with its last words as the problem if it failed. */
async function run(command: string, args: readonly string[], input = '') {
  const running = promisify(execFile)(command, args, { env: process.env });
  // A command that ends at once does not read it.
  running.child.stdin?.on('error', () => undefined).end(input);
  try {
    return { output: (await running).stdout, problem: undefined };
  } catch (error) {
    const { code, stderr = '', message } = error as ExecFileException;
    if (code !== 'ENOENT') return { output: '', problem: stderr.trim() || message };
    throw new LabError(
      'environment',
      `there is no ${command} on this machine. --slurm needs Slurm's commands: call it where you submit jobs, such as a login node.`,
    );
  }
}
