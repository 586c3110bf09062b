/**
 * `porcupine-ts/workers`: searches keys in parallel on Node worker threads. Unlike the main entry point, it
 * requires Node.
 */
import { availableParallelism } from 'node:os';
import { checkPartition, resultOfSearch } from '../check-partition.ts';
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import { combineResults, splitByKey } from '../partitions.ts';
import type { CheckResult, PartitionResult } from '../result.ts';
import { Allowance, type Budget, defaultBudget } from '../search/budget.ts';
import { loadModel, type ModelSource } from './model-source.ts';
import { searchOnThreads } from './threads.ts';

export type { ModelSource } from './model-source.ts';

export interface WorkerOptions {
  /**
   * The search limits. Unlike in `checkOperations`, they apply to each key separately, so that thread
   * scheduling cannot affect the verdict.
   */
  readonly budget?: Partial<Budget>;
  /** Aborts the check. The verdict is then `undecided`, or `illegal` if a violation was already found. */
  readonly signal?: AbortSignal;
  readonly engine?: 'best' | 'search';
  /** The number of worker threads. Default: one per CPU. */
  readonly threads?: number;
  /** Steps that the calling thread spends on each key before handing it to a worker. Default: 20,000. */
  readonly stepsAtOnce?: number;
}

/** Starting a thread and copying operations to it takes about as long as this many search steps. */
const defaultStepsAtOnce = 20_000;

/**
 * Like `checkOperations`, but uses worker threads for keys that need a long search. The other keys are
 * checked on the calling thread, which is faster than sending them to a worker. Inputs and outputs are copied
 * to the workers, so they must be plain data.
 * @throws HistoryError if the history is invalid; TypeError if `source` does not name a model.
 */
export async function checkOperationsInWorkers<Input, Output>(
  source: ModelSource,
  operations: readonly Operation<Input, Output>[],
  options: WorkerOptions = {},
): Promise<CheckResult> {
  const model = await loadModel(source);
  const partitions = splitByKey(model, operations);
  const results = partitions.map(([key, keyOperations]) => decideAtOnce(model, key, keyOperations, options));
  const tasks = partitions
    .filter((_, index) => results[index] === undefined)
    .map(([, keyOperations]) => keyOperations);
  const { threads = availableParallelism(), signal } = options;
  if (tasks.length < 2 || threads < 2) {
    return combineResults(
      partitions.map(
        ([key, keyOperations], index) =>
          results[index] ?? checkPartition(model, key, keyOperations, new Allowance(options), 'search'),
      ),
    );
  }
  const stopped = new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT);
  const stop = () => Atomics.store(new Int32Array(stopped), 0, 1);
  if (signal?.aborted === true) stop();
  signal?.addEventListener('abort', stop);
  try {
    const budget = { ...defaultBudget, ...options.budget };
    const found = await searchOnThreads(tasks, threads, { source, budget, stopped });
    return combineResults(
      partitions.map(([key, keyOperations], index) => {
        const reason = 'no thread searched it';
        const searched = found.get(keyOperations) ?? { kind: 'undecided', reason };
        return results[index] ?? resultOfSearch(model, key, keyOperations, searched);
      }),
    );
  } finally {
    signal?.removeEventListener('abort', stop);
  }
}

/** Tries to check a key without a search or with a short one. Returns `undefined` if that is not enough. */
function decideAtOnce(
  model: Model,
  key: string,
  operations: readonly Operation[],
  { engine, signal, budget, stepsAtOnce = defaultStepsAtOnce }: WorkerOptions,
): PartitionResult | undefined {
  if (signal?.aborted === true) return undefined;
  const steps = Math.min(budget?.steps ?? Infinity, stepsAtOnce);
  const allowance = new Allowance({ budget: { ...budget, steps }, signal });
  const result = checkPartition(model, key, operations, allowance, engine);
  return result.verdict === 'undecided' ? undefined : result;
}
