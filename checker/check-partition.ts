/**
 * Checks one partition (the operations on one key) of a history. Registers with unique values use the block
 * algorithm, which takes linear time. A model that defines `decide` is checked with that function. All other
 * cases go to the general search, which takes exponential time at worst.
 */
import { checkRegister } from './blocks/check-blocks.ts';
import { verifyOrder } from './certificate.ts';
import { findIllegalReturn } from './explain/find-illegal-return.ts';
import { explainStuck } from './explain/stuck.ts';
import type { Decision, Model } from './model.ts';
import type { Operation } from './operation.ts';
import type { PartitionResult } from './result.ts';
import { Allowance } from './search/budget.ts';
import { orderOf, search, type SearchResult } from './search/search.ts';

/** @param operations the operations on one key, sorted by call time. */
export function checkPartition(
  model: Model,
  key: string,
  operations: readonly Operation[],
  allowance: Allowance,
  engine: 'best' | 'search' = 'best',
): PartitionResult {
  const reason = allowance.interrupted();
  if (reason !== undefined) return { key, verdict: 'undecided', engine: 'search', reason };
  const isRegister = model.register !== undefined && engine !== 'search';
  const register = isRegister ? checkRegister(model.register, operations, key) : undefined;
  if (register?.result !== undefined) return register.result;
  const decision = engine === 'search' ? undefined : model.decide?.(operations);
  if (decision !== undefined) return resultOfDecision(model, key, operations, decision);
  const { decide: _decide, ...searchable } = model;
  const searched = search(searchable, operations, allowance, register?.actions);
  return resultOfSearch(engine === 'search' ? searchable : model, key, operations, searched);
}

/**
 * Fast path: validates and checks a history in a single pass, using the model's `decideAtOnce`. Returns
 * `undefined` if the model has no such function, or the function cannot decide this history.
 */
export function checkAtOnce(model: Model, operations: readonly Operation[]): PartitionResult | undefined {
  const { decideAtOnce, partition: keyOf = () => '' } = model;
  const [first] = operations;
  if (first === undefined) return undefined;
  const decision = decideAtOnce?.(operations, keyOf);
  return decision === undefined
    ? undefined
    : resultOfDecision(model, keyOf(first.input), operations, decision);
}

/**
 * Converts the verdict of the model's `decide` function into a `PartitionResult`. The linearization is
 * computed on first access. If the model supplies no linearization, or an invalid one, a search finds one.
 */
function resultOfDecision(
  model: Model,
  key: string,
  operations: readonly Operation[],
  decision: Exclude<Decision, undefined>,
): PartitionResult {
  if (decision === false) {
    return resultOfSearch(model, key, operations, { kind: 'illegal', completing: undefined });
  }
  const order = once(() => {
    const given = decision === true ? undefined : decision();
    return given !== undefined && verifyOrder(model, operations, given) === undefined
      ? given
      : orderOf(model, operations, new Allowance({}));
  });
  return {
    key,
    verdict: 'linearizable',
    engine: 'patterns',
    get order() {
      return order();
    },
  };
}

/**
 * The maximum number of search steps spent on locating a violation in order to explain it. Explanations are
 * computed on first access, and can take longer than the verdict.
 */
const explanationSteps = 500_000;

/** Converts a search result into a `PartitionResult`, whose violation is explained lazily. */
export function resultOfSearch(
  model: Model,
  key: string,
  operations: readonly Operation[],
  searched: SearchResult,
): PartitionResult {
  switch (searched.kind) {
    case 'linearizable':
      return { key, verdict: 'linearizable', engine: 'search', order: searched.order };
    case 'undecided':
      return { key, verdict: 'undecided', engine: 'search', reason: searched.reason };
    case 'illegal': {
      const stuck = once(() =>
        explainStuck(model, key, operations, searched.completing ?? findFirstIllegal(model, operations)),
      );
      return {
        key,
        verdict: 'illegal',
        engine: 'search',
        get violation() {
          return stuck().violation;
        },
        get completing() {
          return stuck().completing;
        },
      };
    }
  }
}

/**
 * Returns the index of the first operation whose response made the history non-linearizable. This takes extra
 * searches, because the model's shortcuts (`foresee` and `decide`) give only a verdict.
 */
function findFirstIllegal(model: Model, operations: readonly Operation[]): number | undefined {
  const possible = operations.filter(({ outcome }) => outcome !== 'fail');
  const allowance = new Allowance({ budget: { steps: explanationSteps } });
  const { operation } = findIllegalReturn(model, possible, allowance);
  return operation === undefined ? undefined : operations.indexOf(operation);
}

function once<Result>(make: () => Result): () => Result {
  let memo: { readonly result: Result } | undefined;
  return () => (memo ??= { result: make() }).result;
}
