/**
 * Wraps Slurm's commands. All Slurm jobs that grade one class of students have the same job name. A restarted
 * grader uses that name to find the jobs that were submitted before the restart.
 */
import { execFile, type ExecException } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { LabError } from '../../../support/lab-error.ts';

/**
 * Maximum number of attempts to run squeue. Retries are needed because a restarting Slurm controller is
 * unresponsive for a while. Each failed attempt itself takes a few seconds.
 */
const attemptsMax = 5;
const attemptEveryMs = 5_000;

/** A job that is pending or running. */
export interface OpenJob {
  readonly isWaiting: boolean;
  /** Slurm's reason code for a pending job. */
  readonly reason: string;
}

/**
 * @param script a shell script, in which `$SLURM_ARRAY_TASK_ID` is the job's number
 * @throws LabError `environment` if Slurm rejects the jobs
 */
export async function submitJobs(name: string, script: string, options: readonly string[]): Promise<void> {
  const { problem } = await run('sbatch', ['--job-name', name, ...options], script);
  if (problem !== undefined)
    throw new LabError('environment', `Slurm rejected the jobs: ${problem}. See --slurm-options.`);
}

/**
 * Returns the jobs that are pending or running.
 * @param signal stops the retries while Slurm is unresponsive
 * @throws LabError `environment` if Slurm stays unresponsive
 */
export async function openJobs(name: string, signal: AbortSignal): Promise<readonly OpenJob[]> {
  const args = ['--all', '--array', '--noheader', '--name', name, '--format', '%T %r'];
  for (let attempt = 1; ; attempt += 1) {
    const { problem, output } = await run('squeue', args);
    if (problem === undefined) return output.split('\n').filter(Boolean).map(openJob);
    if (attempt === attemptsMax || signal.aborted)
      throw new LabError(
        'environment',
        `Cannot list the Slurm jobs: ${problem}. Submitted jobs keep running; run the same command to wait for them.`,
      );
    await sleep(attemptEveryMs, undefined, { signal }).catch(() => undefined);
  }
}

/** Cancels pending jobs, and signals running jobs to shut down cleanly. */
export async function cancelJobs(name: string): Promise<void> {
  await run('scancel', ['--name', name, '--state', 'PENDING']);
  // `--batch` sends the signal only to the lab's process, which then stops the nodes. If a student's node
  // received the signal first, it would appear to have crashed.
  await run('scancel', ['--name', name, '--batch', '--signal', 'TERM']);
}

function openJob(line: string): OpenJob {
  const [state, ...reason] = line.split(' ');
  return { isWaiting: state === 'PENDING', reason: reason.join(' ') };
}

/** Resolves with the command's output, or with its error output as `problem` if it failed. */
async function run(command: string, args: readonly string[], input = '') {
  const running = promisify(execFile)(command, args, { env: process.env });
  // Writing to stdin fails if the command exits without reading it.
  running.child.stdin?.on('error', () => undefined).end(input);
  try {
    return { output: (await running).stdout, problem: undefined };
  } catch (error) {
    const { code, stderr = '', message } = error as ExecException;
    if (code !== 'ENOENT') return { output: '', problem: String(stderr).trim() || message };
    throw new LabError(
      'environment',
      `${command} is not installed on this machine. --slurm needs Slurm's commands, so run it where you submit jobs, such as a login node.`,
    );
  }
}
