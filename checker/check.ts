/**
 * The public check functions. Each partitions a history by key, checks the partitions, and combines the
 * results.
 */
import { checkAtOnce, checkPartition } from './check-partition.ts';
import { type OperationEvent, toOperations } from './events.ts';
import { anyModel, type Model, type ModelState } from './model.ts';
import type { Operation } from './operation.ts';
import { combineResults, type Partition, splitByKey } from './partitions.ts';
import { longestPrefix } from './prefix.ts';
import type { CheckResult, PartitionResult, VerboseResult } from './result.ts';
import { Allowance, type Budget, type StopSignal } from './search/budget.ts';

export interface CheckOptions {
  /**
   * Which algorithm to use. `best`, the default, picks the fastest one that applies. `search` always uses the
   * general search, so that it can be compared with the linear-time algorithm for registers.
   */
  readonly engine?: 'best' | 'search';
  /**
   * Whether to stop at the first key whose history is not linearizable. The remaining keys may then be
   * undecided.
   */
  readonly stopAtIllegal?: boolean;
  /**
   * Step and memory limits for the search. Default: `defaultBudget`. The linear-time algorithm for registers
   * ignores them.
   */
  readonly budget?: Partial<Budget>;
  /**
   * Aborts the check, whose verdict is then `undecided`. The signal is polled before each key and about every
   * thousand search steps.
   */
  readonly signal?: StopSignal;
}

/**
 * Decides whether a history is linearizable. `ok` operations must have taken effect between call and return,
 * `info` operations may have taken effect at any time after their call, and `fail` operations must have had
 * no effect.
 * @throws HistoryError if the history is invalid, or an output does not match its input.
 */
export function checkOperations<State extends ModelState, Input, Output>(
  typedModel: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions = {},
): CheckResult {
  const model = anyModel(typedModel);
  const allowance = new Allowance(options);
  const isSearch = options.engine === 'search' || allowance.interrupted() !== undefined;
  const decided = isSearch ? undefined : checkAtOnce(model, operations);
  return combineResults(
    decided === undefined ? checkKeys(model, splitByKey(model, operations), allowance, options) : [decided],
  );
}

/**
 * Like `checkOperations`, for a history given as calls and returns in recording order.
 * @throws HistoryError if the history is invalid, or calls and returns do not pair up.
 */
export function checkEvents<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  events: readonly OperationEvent<Input, Output>[],
  options: CheckOptions = {},
): CheckResult {
  return checkOperations(model, toOperations(events), options);
}

/**
 * Like `checkOperations`, but also finds the longest linearizable prefix of each key's history.
 * `visualizeHistory` uses the prefix to mark the response that broke linearizability. Finding the prefix
 * takes a second pass over the keys that are not linearizable. Both passes share one search budget.
 */
export function checkOperationsVerbose<State extends ModelState, Input, Output>(
  typedModel: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  options: CheckOptions = {},
): VerboseResult {
  const model = anyModel(typedModel);
  const allowance = new Allowance(options);
  const partitions = splitByKey(model, operations);
  return combineResults(
    checkKeys(model, partitions, allowance, options).map((result, index) => {
      const [, keyOperations = []] = partitions[index] ?? [];
      const prefix = longestPrefix(model, keyOperations, result, allowance);
      // `Object.assign` instead of a spread, which would evaluate the lazy `violation` getter.
      return prefix === undefined ? result : Object.assign(result, { prefix });
    }),
  );
}

/** Like `checkOperationsVerbose`, for a list of calls and returns. Each event's index serves as its time. */
export function checkEventsVerbose<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  events: readonly OperationEvent<Input, Output>[],
  options: CheckOptions = {},
): VerboseResult {
  return checkOperationsVerbose(model, toOperations(events), options);
}

/**
 * The number of search steps that each key gets in the first pass of `checkKeys`. Most keys need few or none.
 */
const stepsAtFirst = 50_000;

/**
 * Checks all keys. A key that needs more than `stepsAtFirst` search steps is deferred to a second pass, so
 * that it does not delay the other keys.
 */
function checkKeys(
  model: Model,
  partitions: readonly Partition[],
  allowance: Allowance,
  { engine, stopAtIllegal = false }: CheckOptions,
): PartitionResult[] {
  let isOver = false;
  const check = ([key, operations]: Partition, steps: number): PartitionResult => {
    if (isOver) return { key, verdict: 'undecided', engine: 'search', reason: 'another key is illegal' };
    allowance.deferAfter(steps);
    const result = checkPartition(model, key, operations, allowance, engine);
    isOver = stopAtIllegal && result.verdict === 'illegal';
    return result;
  };
  const steps = partitions.length === 1 ? Infinity : stepsAtFirst;
  const firstResults = partitions.map((partition) => {
    const result = check(partition, steps);
    return result.verdict === 'undecided' && allowance.isDeferred ? undefined : result;
  });
  return partitions.map((partition, index) => firstResults[index] ?? check(partition, Infinity));
}
