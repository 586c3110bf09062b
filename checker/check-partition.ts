/**
 * Decides one partition of a history. Registers with unique values go through the block algorithm, which
 * takes linear time; everything else is searched, which takes exponential time at worst.
 */
import { checkRegister } from './blocks/check-blocks.ts';
import { verifyOrder } from './certificate.ts';
import { breakingEnd } from './explain/breaking-end.ts';
import { explainStuck } from './explain/stuck.ts';
import type { Decision, Model } from './model.ts';
import type { Operation } from './operation.ts';
import type { PartitionResult } from './result.ts';
import { Allowance } from './search/budget.ts';
import { orderOf, search, type SearchResult } from './search/search.ts';

/** @param operations of one key, by call. */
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

/** Decides a history in one look at it, if the model can, and nothing in it is unusual. */
export function checkAtOnce(model: Model, operations: readonly Operation[]): PartitionResult | undefined {
  const { decideAtOnce, partition: keyOf = () => '' } = model;
  const [first] = operations;
  if (first === undefined) return undefined;
  const decision = decideAtOnce?.(operations, keyOf);
  return decision === undefined
    ? undefined
    : resultOfDecision(model, keyOf(first.input), operations, decision);
}

/** The order is made when somebody asks. One that a model gives is handed out only if the model's steps agree. */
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

/** An explanation may take longer than the verdict, and is made when somebody asks for it, with steps of its own. */
const explanationSteps = 500_000;

/** The result in full, from the operations that were searched. */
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
        explainStuck(model, key, operations, searched.completing ?? whereBroken(model, operations)),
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

/** A search with foresight does not know at which answer the history broke. */
function whereBroken(model: Model, operations: readonly Operation[]): number | undefined {
  const possible = operations.filter(({ outcome }) => outcome !== 'fail');
  const allowance = new Allowance({ budget: { steps: explanationSteps } });
  const { operation } = breakingEnd(model, possible, allowance);
  return operation === undefined ? undefined : operations.indexOf(operation);
}

function once<Result>(make: () => Result): () => Result {
  let memo: { readonly result: Result } | undefined;
  return () => (memo ??= { result: make() }).result;
}
