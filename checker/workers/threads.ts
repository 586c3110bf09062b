/**
 * Distributes keys to worker threads. A thread gets the next key as soon as the thread is idle. All messages
 * are plain data.
 */
import { Worker } from 'node:worker_threads';
import type { Operation } from '../operation.ts';
import type { Budget } from '../search/budget.ts';
import type { SearchResult } from '../search/search.ts';
import type { ModelSource } from './model-source.ts';

/** The settings that a worker thread receives when it starts. */
export interface ThreadSettings {
  readonly source: ModelSource;
  /** The search limits, which apply to each key separately. */
  readonly budget: Budget;
  /** A shared 32-bit flag that becomes non-zero when the caller aborts the check. */
  readonly stopped: SharedArrayBuffer;
}

/** The operations on one key. The worker replies with a `SearchResult`. */
export type Task = readonly Operation[];

/** The worker's file ends in `.ts` when run from source, and in `.js` in the build. */
const entry = new URL(import.meta.url.endsWith('.ts') ? './thread.ts' : './thread.js', import.meta.url);

/**
 * @throws any error from a worker, such as an output that does not match its input or a model that fails to
 * load.
 */
export async function searchOnThreads(
  tasks: readonly Task[],
  threads: number,
  settings: ThreadSettings,
): Promise<ReadonlyMap<Task, SearchResult>> {
  const found = new Map<Task, SearchResult>();
  // Starting with the longest histories balances the load.
  const waiting = tasks.toSorted((a, b) => b.length - a.length).values();
  const workers: Worker[] = [];
  try {
    while (workers.length < Math.min(threads, tasks.length))
      workers.push(new Worker(entry, { workerData: settings }));
    await Promise.all(workers.map((worker) => work(worker, waiting, found)));
  } finally {
    await Promise.all(workers.map((worker) => worker.terminate()));
  }
  return found;
}

/**
 * Sends the waiting tasks to the worker one at a time. Resolves when the worker is idle and no task is left.
 */
function work(worker: Worker, waiting: Iterator<Task>, found: Map<Task, SearchResult>): Promise<void> {
  return new Promise((resolve, reject) => {
    const giveNext = () => {
      const next = waiting.next();
      if (next.done === true) {
        resolve();
        return;
      }
      worker.once('message', (searched: SearchResult) => {
        found.set(next.value, searched);
        giveNext();
      });
      worker.postMessage(next.value);
    };
    worker.on('error', reject);
    worker.on('messageerror', reject);
    worker.on('exit', () => reject(new Error('A thread of the checker exited before it finished its work.')));
    giveNext();
  });
}
