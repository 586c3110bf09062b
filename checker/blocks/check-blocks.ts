/**
 * Entry point of the block algorithm, which checks a register in linear time if no value is written twice
 * (`docs/theorem.md`).
 */
import type { Operation } from '../operation.ts';
import type { PartitionResult } from '../result.ts';
import { type Actions, actionOf, readActions } from './actions.ts';
import { decideBlocks } from './decide-register.ts';
import { findCore } from './core.ts';
import { explainCore } from './explain.ts';
import { type RegisterView, valueAfter } from './register-view.ts';

/**
 * Returns the operation ids in call order if that order is a linearization, and `undefined` otherwise. This
 * shortcut usually succeeds for short histories, which then need no typed arrays.
 */
function tryCallOrder(view: RegisterView, operations: readonly Operation[]): readonly number[] | undefined {
  const order: number[] = [];
  let held = view.initial;
  for (const operation of operations) {
    if (operation.outcome === 'fail') continue;
    const action = actionOf(view, operation);
    if (operation.outcome === 'info') continue;
    const next = valueAfter(held, action);
    if (next === undefined) return undefined;
    held = next;
    order.push(operation.id);
  }
  return order;
}

/**
 * Checks one register with the linear-time block algorithm.
 * @param operations the operations on the register, sorted by call time.
 * @returns the result. If the algorithm does not apply, returns the encoded `actions` instead, so that the
 * general search can reuse them.
 */
export function checkRegister(
  view: RegisterView,
  operations: readonly Operation[],
  key: string,
): { readonly result?: PartitionResult; readonly actions?: Actions } {
  const inOrder = tryCallOrder(view, operations);
  if (inOrder !== undefined) {
    return { result: { key, verdict: 'linearizable', engine: 'blocks', order: inOrder } };
  }
  const actions = readActions(view, operations);
  const decided = decideBlocks(actions);
  switch (decided.kind) {
    case 'ordered': {
      const order = Array.from(decided.order, (index) => operations[index]?.id ?? index);
      return { result: { key, verdict: 'linearizable', engine: 'blocks', order } };
    }
    case 'unsuited':
      return { actions };
    case 'finding': {
      const violation = explainCore(actions, findCore(actions, decided), key);
      return { result: { key, verdict: 'illegal', engine: 'blocks', violation } };
    }
  }
}
