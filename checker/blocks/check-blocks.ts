/** The block algorithm, from the operations of one register to a result. */
import type { Operation } from '../operation.ts';
import type { PartitionResult } from '../result.ts';
import { type Actions, actionOf, readActions } from './actions.ts';
import { decideBlocks } from './decide-register.ts';
import { findCore } from './core.ts';
import { explainCore } from './explain.ts';
import { type RegisterView, valueAfter } from './register-view.ts';

/**
 * The operations in the order of their calls, if that explains every answer: a history of few operations mostly
 * asks for no more, and then needs no arrays of its own.
 */
function inOrderOfCalls(view: RegisterView, operations: readonly Operation[]): readonly number[] | undefined {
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
 * @param operations of one register, by call.
 * @returns no result if the algorithm does not apply; the actions it read serve the search.
 */
export function checkRegister(
  view: RegisterView,
  operations: readonly Operation[],
  key: string,
): { readonly result?: PartitionResult; readonly actions?: Actions } {
  const inOrder = inOrderOfCalls(view, operations);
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
