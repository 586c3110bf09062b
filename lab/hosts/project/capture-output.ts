import type { ChildProcess } from 'node:child_process';
import { Socket } from 'node:net';
import { setImmediate as afterPoll, setTimeout as sleep } from 'node:timers/promises';
import type { BuildWatch } from '../build-watch.ts';

/** How long to wait for the last output of a build whose pipes stay open, because it left a process running. */
const lastOutputMs = 200;

/**
 * Passes a build's output to `watch`. Returns a function that waits for the rest of the output, which may still be
 * in the pipes when the process has exited.
 */
export function captureOutput(child: ChildProcess, watch: Pick<BuildWatch, 'write'>): () => Promise<void> {
  const pipes = [child.stdout, child.stderr].filter((pipe) => pipe instanceof Socket);
  for (const pipe of pipes) pipe.on('data', (chunk: Buffer) => watch.write(chunk));
  const closed = new Promise((resolve) => child.once('close', resolve));
  return async () => {
    await Promise.race([closed, sleep(lastOutputMs)]);
    // After a stall of this process, the timer fires before the event loop has read the pipes.
    await afterPoll();
    for (const pipe of pipes) pipe.unref();
  };
}
