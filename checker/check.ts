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
  /** `search` forces the search even for registers, in order to compare it with the linear algorithm. */
  readonly engine?: 'best' | 'search';
  /** Whether to stop at the first illegal key. The remaining keys may then be undecided. */
  readonly stopAtIllegal?: boolean;
  /** Limits of the search; the linear algorithm for registers needs none. Default: `defaultBudget`. */
  readonly budget?: Partial<Budget>;
  /** Polled before each key and about every thousand steps. A check that it aborts is undecided. */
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
 * Like `checkOperations`, but also finds the longest linearizable prefix of every key, which
 * `visualizeHistory` uses to mark the response that made the history illegal. This costs a second pass over
 * the illegal keys, from the same budget.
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

/** Like `checkOperationsVerbose`, for a list of calls and returns. Positions are indices into `events`. */
export function checkEventsVerbose<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  events: readonly OperationEvent<Input, Output>[],
  options: CheckOptions = {},
): VerboseResult {
  return checkOperationsVerbose(model, toOperations(events), options);
}

/** Search steps for each key in the first pass. Most keys need none, or only a few. */
const stepsAtFirst = 50_000;

/** Checks all keys. A hard key is deferred to a second pass, so that it does not delay the others. */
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
