/**
 * The entry point of the simulator's worker threads. A worker simulates one seed at a time, and posts a
 * summary of the run to the main thread.
 */
import { parentPort } from 'node:worker_threads';
import { seedResult, type SearchTask } from '../simulator/seed-result.ts';
import { simulatorOf } from '../simulator/simulator-of.ts';
import { checkCombination, type CombinationTask } from './check-combination.ts';
import { runSeed, type SeedTask } from './seed-summary.ts';

const port = parentPort;
if (port === null)
  throw new Error('This file is a worker thread of the simulator, and cannot run on its own.');
port.on('message', (task: SeedTask | CombinationTask | SearchTask) => {
  // If a run throws, the lab has a bug. The unhandled rejection terminates this thread, and the main thread
  // reports the error.
  void run(task).then((summary) => port.postMessage(summary));
});

function run(task: SeedTask | CombinationTask | SearchTask): Promise<unknown> {
  if ('program' in task) return simulatorOf(task.program).run(task).then(seedResult);
  return 'variants' in task ? checkCombination(task) : runSeed(task);
}
