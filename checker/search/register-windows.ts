/** Cuts a window out of a register's history. If a window is not linearizable, neither is the history. */
import { actionOf } from '../blocks/actions.ts';
import { leftBy, type RegisterValue, type RegisterView } from '../blocks/register-view.ts';
import { type Operation, withoutEnd } from '../operation.ts';

export interface RegisterWindow {
  /** The register, with the value that it holds at the start of the window as its initial value. */
  readonly view: RegisterView;
  readonly operations: readonly Operation[];
}

/**
 * Returns a window that contains the returns `ends[from]` to `ends[to]`. It starts just after an operation that
 * shows the register's value. An operation that may lie outside the window gets an unknown outcome, or is
 * dropped if it changed nothing.
 * @param operations sorted by call time.
 * @param ends the indices of the `ok` operations, sorted by return time.
 */
export function windowOf(
  view: RegisterView,
  operations: readonly Operation[],
  ends: readonly number[],
  from: number,
  to: number,
): RegisterWindow {
  const start = lastKnownValue(view, operations, ends, from);
  const { call: startCall = -Infinity, return: startReturn = -Infinity } = start?.operation ?? {};
  const until = operations[ends[to] ?? operations.length]?.return ?? Infinity;
  const kept: Operation[] = [];
  for (const each of operations) {
    if (each.call > until) break;
    if (each.outcome === 'info') kept.push(each);
    if (each.outcome !== 'ok' || each === start?.operation || each.return < startCall) continue;
    if (each.call > startReturn && each.return <= until) kept.push(each);
    else if (leftBy(actionOf(view, each)) !== undefined) kept.push(withoutEnd(each));
  }
  const initial = start === undefined ? view.initial : start.value;
  return { view: { initial, action: (input, output) => view.action(input, output) }, operations: kept };
}

/** Finds the last operation to return before `ends[before]` that shows which value it left in the register. */
function lastKnownValue(
  view: RegisterView,
  operations: readonly Operation[],
  ends: readonly number[],
  before: number,
): { readonly operation: Operation; readonly value: RegisterValue } | undefined {
  for (let index = before - 1; index >= 0; index--) {
    const operation = operations[ends[index] ?? 0];
    if (operation === undefined) continue;
    const action = actionOf(view, operation);
    const value = action.does === 'read' ? action.value : leftBy(action);
    if (value !== undefined) return { operation, value };
  }
  return undefined;
}
