/** Hands keys out to threads, each the next one as soon as it is free. All messages are plain data. */
import { Worker } from 'node:worker_threads';
import type { Operation } from '../operation.ts';
import type { Budget } from '../search/budget.ts';
import type { SearchResult } from '../search/search.ts';
import type { ModelSource } from './model-source.ts';

/** Given to a thread when it starts. */
export interface ThreadSettings {
  readonly source: ModelSource;
  /** For each key by itself. */
  readonly budget: Budget;
  /** One 32-bit word; not 0 once the caller stops the check. */
  readonly stopped: SharedArrayBuffer;
}

/** The operations of one key. A thread answers them with a `SearchResult`. */
export type Task = readonly Operation[];

/** From source and from the build the file beside this one has another ending. */
const entry = new URL(import.meta.url.endsWith('.ts') ? './thread.ts' : './thread.js', import.meta.url);

/** @throws the error of a thread: an answer that does not fit its input, a model that cannot be loaded. */
export async function searchOnThreads(
  tasks: readonly Task[],
  threads: number,
  settings: ThreadSettings,
): Promise<ReadonlyMap<Task, SearchResult>> {
  const found = new Map<Task, SearchResult>();
  // The longest first keeps the threads equally busy.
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

/** Resolves when the worker is free and no task is waiting. */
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
    worker.on('exit', () => reject(new Error('A thread of the checker ended before its work was done.')));
    giveNext();
  });
}
