import { hostname } from 'node:os';
import { Option, type Command } from 'commander';
import { usage } from '../support/lab-error.ts';
import { interruptSignal } from './interrupt.ts';
import { numberOption } from './option-values.ts';
import { logLine } from './log-line.ts';

interface WorkerCommandOptions {
  readonly queue: string;
  readonly jobs: number;
  readonly name: string;
}

/**
 * The default number of parallel grading jobs. Each keeps about two thirds of a CPU core busy
 * (docs/grading.md).
 */
const defaultJobs = 2;

export function defineWorker(command: Command): void {
  command
    .requiredOption('--queue <url>', 'the Redis server of the grader, such as redis://host:6379')
    .addOption(numberOption('-j, --jobs <count>', 'number of parallel jobs', [1, 64], defaultJobs))
    .addOption(
      new Option('--name <name>', 'a unique name for this worker, shown in the class report').default(
        `${hostname()}-${process.pid}`,
        'HOST-PID',
      ),
    )
    .action(work);
}

async function work({ queue, jobs, name }: WorkerCommandOptions): Promise<void> {
  if (!/^[\w.-]{1,100}$/.test(name))
    throw usage(`--name takes up to 100 letters, digits and . _ -, not "${name}".`);
  using interrupt = interruptSignal();
  // Loaded lazily, because the queue client is slow to load.
  const { workForQueue } = await import('../grade/queue/queue-worker.ts');
  await workForQueue({ url: queue, name, processes: jobs, signal: interrupt.signal, logLine });
  logLine(`${name} has stopped. Other workers take over its unfinished jobs.`);
}
