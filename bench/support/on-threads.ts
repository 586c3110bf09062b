import { availableParallelism } from 'node:os';
import { searchLoop } from '../../lab/search/search-loop.ts';
import { Threads } from '../../lab/sim/stages/threads.ts';

/** Runs tasks on one thread for each core. */
export class OnThreads<Task extends { readonly seed: number }, Result> implements AsyncDisposable {
  readonly #lanes = availableParallelism();
  readonly #threads: Threads<Task, Result>;

  /** @param file the module that each thread runs, which calls `serveTasks` */
  constructor(file: string) {
    this.#threads = new Threads(file, this.#lanes);
  }

  /** Yields each result when it is ready. A task is taken only when a thread is free. */
  each(tasks: Iterable<Task>): AsyncIterable<Result> {
    return searchLoop(tasks, (task, slot) => this.#threads.run(slot, task), {
      lanes: this.#lanes,
      order: 'completion',
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#threads[Symbol.asyncDispose]();
  }
}
