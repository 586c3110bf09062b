import { parentPort } from 'node:worker_threads';

/** Makes this thread one of the `Threads`. It posts the result of each task that it receives. */
export function serveTasks(run: (task: never) => Promise<unknown>): void {
  const port = parentPort;
  if (port === null)
    throw new Error('This file is a worker thread of the simulator, and cannot run on its own.');
  port.on('message', (task: unknown) => {
    // If a run throws, the lab has a bug. The unhandled rejection terminates this thread, and the main thread
    // reports the error.
    void run(task as never).then((summary) => port.postMessage(summary));
  });
}
