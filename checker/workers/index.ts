/**
 * `porcupine-ts/workers`: the same check, with keys searched side by side on threads of Node. The main entry
 * needs nothing of Node; this one does.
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
  /** For each key by itself, unlike `checkOperations`, so that the speed of threads does not matter. */
  readonly budget?: Partial<Budget>;
  /** Asked while the threads work. If it ends the check and no key is illegal, the verdict is undecided. */
  readonly signal?: AbortSignal;
  readonly engine?: 'best' | 'search';
  /** Default: one for each processor. */
  readonly threads?: number;
  /** Steps that the calling thread tries on each key before it hands it to another. Default: 20,000. */
  readonly stepsAtOnce?: number;
}

/** Starting a thread and copying operations to it takes about as long as this many steps. */
const defaultStepsAtOnce = 20_000;

/**
 * As `checkOperations`. The calling thread decides the keys that need only the linear algorithm or a short
 * search, which is faster than handing them over. Only the harder keys go to other threads. Inputs and
 * outputs are copied to the threads, so they are plain data.
 * @throws HistoryError as `checkOperations`; TypeError if the source names no model.
 */
export async function checkOperationsInWorkers<Input, Output>(
  source: ModelSource,
  operations: readonly Operation<Input, Output>[],
  options: WorkerOptions = {},
): Promise<CheckResult> {
  const model = await loadModel(source);
  const partitions = splitByKey(model, operations);
  const results = partitions.map(([key, its]) => decideAtOnce(model, key, its, options));
  const tasks = partitions.filter((_, index) => results[index] === undefined).map(([, its]) => its);
  const { threads = availableParallelism(), signal } = options;
  if (tasks.length < 2 || threads < 2) {
    return combineResults(
      partitions.map(
        ([key, its], index) =>
          results[index] ?? checkPartition(model, key, its, new Allowance(options), 'search'),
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
      partitions.map(([key, its], index) => {
        const reason = 'no thread searched it';
        const searched = found.get(its) ?? { kind: 'undecided', reason };
        return results[index] ?? resultOfSearch(model, key, its, searched);
      }),
    );
  } finally {
    signal?.removeEventListener('abort', stop);
  }
}

/** Decides without a search, or by a short one, if that suffices. */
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
