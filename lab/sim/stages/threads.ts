/** Worker threads, each of which simulates one seed at a time. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Slot } from '../../search/search-loop.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { threadArguments } from '../../support/sibling-module.ts';

/** Heap limit per thread. A run that captures all messages needs half a gigabyte for each minute. */
const heapMbMax = 4_096;

export class Threads<Task extends { readonly seed: number }, Result> implements AsyncDisposable {
  readonly #workers: readonly Worker[];

  /** @param file the module that each thread runs, which calls `serveTasks` */
  constructor(file: string, count: number) {
    const execArgv = threadArguments(file);
    this.#workers = Array.from(
      { length: count },
      () => new Worker(file, { execArgv, resourceLimits: { maxOldGenerationSizeMb: heapMbMax } }),
    );
  }

  /**
   * Runs a task on the thread of its lane. A cancelled task keeps that thread busy, so dispose of the threads then.
   * @throws LabError `environment` if the task throws
   */
  async run({ lane, cancelled }: Slot, task: Task): Promise<Result> {
    const worker = this.#workers[lane];
    if (worker === undefined) throw new RangeError(`the pool has no worker ${lane}`);
    worker.postMessage(task);
    try {
      const [result] = (await once(worker, 'message', { signal: cancelled })) as [Result];
      return result;
    } catch (cause) {
      // Nobody waits for this run any more, so its error must not end the process.
      worker.on('error', () => undefined);
      throw new LabError(
        'environment',
        `The simulator could not run seed ${task.seed}: ${messageOf(cause)}`,
        { cause },
      );
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#workers.map((worker) => worker.terminate()));
  }
}
