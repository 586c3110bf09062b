/** A worker thread of a campaign. It runs one seed at a time and posts the summary back. */
import { parentPort } from 'node:worker_threads';
import { runSeed, type SeedTask } from './seed-summary.ts';

const port = parentPort;
if (port === null)
  throw new Error('This file is a worker thread of `raft-lab sim`. Run that command instead.');
port.on('message', (task: SeedTask) => {
  // An exception from a run is a bug in the lab. It terminates the thread, and the campaign reports it.
  void runSeed(task).then((summary) => port.postMessage(summary));
});
