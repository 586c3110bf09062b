/** `grade --worker`: grades the jobs of a queue. */
import { hostname } from 'node:os';
import { Option } from 'commander';
import { usage } from '../support/lab-error.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { sandboxSettingsOf, type SandboxOptions } from './sandbox-options.ts';

export interface WorkerOptions extends SandboxOptions {
  readonly queue?: string;
  readonly jobs?: number;
  readonly name: string;
}

/**
 * The default number of parallel grading jobs. Each keeps about two thirds of a CPU core busy
 * (docs/teach/large-classes.md).
 */
export const defaultJobs = 2;
const jobsMax = 64;

export function workerNameOption(): Option {
  return new Option('--name <name>', 'a unique name for this worker, shown in the class report').default(
    `${hostname()}-${process.pid}`,
    'HOST-PID',
  );
}

export async function runWorker(options: WorkerOptions): Promise<void> {
  const { queue, jobs = defaultJobs, name } = options;
  if (queue === undefined)
    throw usage("--worker needs the grader's Redis server. Add --queue redis://host:6379.");
  if (jobs > jobsMax)
    throw usage(`A worker runs at most ${jobsMax} jobs, not ${jobs}. Lower --jobs, or start more workers.`);
  if (!/^[\w.-]{1,100}$/.test(name))
    throw usage(`--name takes up to 100 letters, digits and . _ -, not "${name}".`);
  using interrupt = interruptSignal();
  // Loaded lazily, because the queue client is slow to load.
  const { workForQueue } = await import('../teach/grade/queue/queue-worker.ts');
  await workForQueue({
    url: queue,
    name,
    processes: jobs,
    sandbox: sandboxSettingsOf(options),
    signal: interrupt.signal,
    logLine,
  });
  logLine(`${name} has stopped. Other workers take over its unfinished jobs.`);
}
