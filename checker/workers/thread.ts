/**
 * The worker thread's entry point. It receives the operations of one key at a time, and searches for a
 * linearization.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { Allowance } from '../search/budget.ts';
import { search } from '../search/search.ts';
import { loadModel } from './model-source.ts';
import type { Task, ThreadSettings } from './threads.ts';

const { source, budget, stopped } = workerData as ThreadSettings;
const stop = new Int32Array(stopped);
const signal = {
  get aborted() {
    return Atomics.load(stop, 0) !== 0;
  },
};
const model = await loadModel(source);

parentPort?.on('message', (operations: Task) => {
  const allowance = new Allowance({ budget, signal });
  const reason = allowance.interrupted();
  parentPort?.postMessage(
    reason === undefined ? search(model, operations, allowance) : { kind: 'undecided', reason },
  );
});
