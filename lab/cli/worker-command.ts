import { hostname } from 'node:os';
import type { Command } from 'commander';
import { usage } from '../support/lab-error.ts';
import { interruptSignal } from './interrupt.ts';
import { numberOption } from './option-values.ts';
import { say } from './say.ts';

interface WorkerCommandOptions {
  readonly queue: string;
  readonly jobs: number;
  readonly name: string;
}

/** A run keeps about two thirds of a core busy (docs/grading-machines.md). */
const defaultJobs = 2;

export function defineWorker(command: Command): void {
  command
    .requiredOption('--queue <url>', 'the Redis server that the grader names, as in redis://host:6379')
    .addOption(numberOption('-j, --jobs <count>', 'tasks at the same time', [1, 64], defaultJobs))
    .option(
      '--name <name>',
      'how the class’s page calls it; each worker needs its own',
      `${hostname()}-${process.pid}`,
    )
    .action(work);
}

async function work({ queue, jobs, name }: WorkerCommandOptions): Promise<void> {
  if (!/^[\w.-]{1,100}$/.test(name))
    throw usage(`--name takes up to 100 letters, digits and . _ -, not "${name}".`);
  using interrupt = interruptSignal();
  // The queue's client takes its time to load, and no other command needs it.
  const { workForQueue } = await import('../grade/queue/queue-worker.ts');
  await workForQueue({ url: queue, name, processes: jobs, signal: interrupt.signal, say });
  say(`${name} has stopped. Tasks that it had are done by others.`);
}
