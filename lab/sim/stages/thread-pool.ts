/** Simulates the seeds of a search on worker threads, by default one for each core. */
import { availableParallelism } from 'node:os';
import type { SearchTask, SeedResult } from '../simulator/seed-result.ts';
import { Threads } from './threads.ts';
import type { OpenPool } from './virtual-search.ts';

/** @param file the module that each thread runs */
export const threadPool =
  (file: string): OpenPool =>
  ({ program }, { workers = availableParallelism(), seeds = Infinity }) => {
    const lanes = Math.min(workers, seeds);
    const threads = new Threads<SearchTask, SeedResult>(file, lanes);
    return {
      lanes,
      run: (slot, request) => threads.run(slot, { ...request, program, seed: request.plan.seed }),
      close: () => threads[Symbol.asyncDispose](),
    };
  };
