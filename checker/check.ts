/** The checks of the public API: each splits a history by key, checks each part, and combines the results. */
import { checkAtOnce, checkPartition } from './check-partition.ts';
import { type OperationEvent, toOperations } from './events.ts';
import { anyModel, type Model, type ModelState } from './model.ts';
import type { Operation } from './operation.ts';
import { combineResults, type Partition, splitByKey } from './partitions.ts';
import { longestPrefix } from './prefix.ts';
import type { CheckResult, PartitionResult, VerboseResult } from './result.ts';
import { Allowance, type Budget, type StopSignal } from './search/budget.ts';

export interface CheckOptions {
  /** `search` searches registers too, to compare the search with the linear algorithm. */
  readonly engine?: 'best' | 'search';
  /** Whether the first key that is illegal ends the check: the others may then be undecided. */
  readonly stopAtIllegal?: boolean;
  /** Limits of the search; the linear algorithm for registers needs none. Default: `defaultBudget`. */
  readonly budget?: Partial<Budget>;
  /** Asked before each key and every thousand steps; a check that it ends is undecided. */
  readonly signal?: StopSignal;
}

/**
 * Decides whether a history is linearizable. Exact for every outcome: `ok` operations must have taken effect
 * between call and return, `info` ones may have at any time after their call, `fail` ones must not.
 * @throws HistoryError if the operations are no history, or an output does not fit its input.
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
 * The same for a history as a list of calls and returns, in the order in which they were recorded.
 * @throws HistoryError as `checkOperations`, and if calls and returns do not pair.
 */
export function checkEvents<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  events: readonly OperationEvent<Input, Output>[],
  options: CheckOptions = {},
): CheckResult {
  return checkOperations(model, toOperations(events), options);
}

/**
 * As `checkOperations`, and finds the longest linearizable prefix of every key, not only of the illegal ones:
 * `drawHistory` shows with it at which answer a history broke. It costs a second pass over the keys that are
 * illegal, out of the same budget.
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
    checkKeys(model, partitions, allowance, options).map((result, place) => {
      const [, its = []] = partitions[place] ?? [];
      const prefix = longestPrefix(model, its, result, allowance);
      // The result keeps its explanation unmade.
      return prefix === undefined ? result : Object.assign(result, { prefix });
    }),
  );
}

/** As `checkOperationsVerbose`, for a list of calls and returns. Positions are indices of `events`. */
export function checkEventsVerbose<State extends ModelState, Input, Output>(
  model: Model<State, Input, Output>,
  events: readonly OperationEvent<Input, Output>[],
  options: CheckOptions = {},
): VerboseResult {
  return checkOperationsVerbose(model, toOperations(events), options);
}

/** The steps that each key has at first. Most keys need none, or a few. */
const stepsAtFirst = 50_000;

/** Checks the keys of a history, so that a hard one does not keep the others waiting. */
function checkKeys(
  model: Model,
  partitions: readonly Partition[],
  allowance: Allowance,
  { engine, stopAtIllegal = false }: CheckOptions,
): PartitionResult[] {
  let isOver = false;
  const check = ([key, operations]: Partition, steps: number): PartitionResult => {
    if (isOver) return { key, verdict: 'undecided', engine: 'search', reason: 'another key is illegal' };
    allowance.putOffAfter(steps);
    const result = checkPartition(model, key, operations, allowance, engine);
    isOver = stopAtIllegal && result.verdict === 'illegal';
    return result;
  };
  const steps = partitions.length === 1 ? Infinity : stepsAtFirst;
  const firstResults = partitions.map((partition) => {
    const result = check(partition, steps);
    return result.verdict === 'undecided' && allowance.isPutOff ? undefined : result;
  });
  return partitions.map((partition, place) => firstResults[place] ?? check(partition, Infinity));
}
