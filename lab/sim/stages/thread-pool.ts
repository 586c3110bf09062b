/** Simulates the seeds of a search on worker threads, by default one for each core. */
import { availableParallelism } from 'node:os';
import { Workers } from '../campaign/workers.ts';
import type { OpenPool } from './virtual-search.ts';

/** @param file the module that each thread runs */
export const threadPool =
  (file: string): OpenPool =>
  ({ program }, { workers = availableParallelism(), seeds = Infinity }, signal) => {
    const lanes = Math.min(workers, seeds);
    const threads = new Workers({ workers: lanes, signal }, lanes, file);
    return {
      lanes,
      run: (slot, request) => threads.search(slot, { ...request, program, seed: request.plan.seed }),
      close: () => threads[Symbol.asyncDispose](),
    };
  };
