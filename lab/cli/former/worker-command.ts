/** `worker`, the former name of `grade --worker`. */
import type { Command } from 'commander';
import { defaultJobs, jobsMax, runWorker, workerNameOption } from '../grade-worker.ts';
import { numberOption } from '../option-values.ts';

export function defineWorker(command: Command): void {
  command
    .requiredOption('--queue <url>', 'the Redis server of the grader, such as redis://host:6379')
    .addOption(numberOption('-j, --jobs <count>', 'number of parallel jobs', [1, jobsMax], defaultJobs))
    .addOption(workerNameOption())
    .action(runWorker);
}
