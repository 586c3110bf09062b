/**
 * Searches the history of a register, in order of return time.
 *
 * To prove a violation, the search must rule out every order of all earlier operations, and every way to
 * spend those with an unknown outcome. But the cause is usually close to the return at which the search is
 * stuck. So while it makes no progress, ever wider windows around that return are searched on their own.
 */
import { type Actions, readActions } from '../blocks/actions.ts';
import type { RegisterView } from '../blocks/register-view.ts';
import type { Operation } from '../operation.ts';
import type { Allowance } from './budget.ts';
import { Search, type SearchResult } from './depth-first.ts';
import { RegisterLookahead } from './register-lookahead.ts';
import { RegisterMachine } from './register-machine.ts';
import { windowOf } from './register-windows.ts';
import { buildTimeline } from './timeline.ts';

/**
 * A turn of the search has this many steps, plus one for each operation, because cutting out a window takes a
 * pass over the history. Each turn without progress doubles the next one.
 */
const shortestTurn = 1_000;
/** After a turn without progress, the windows get this fraction of its steps. */
const windowShare = 1 / 8;

/** @param actions the encoding of `operations`, without a `contradiction`. */
export function searchRegister(
  view: RegisterView,
  operations: readonly Operation[],
  actions: Actions,
  allowance: Allowance,
): SearchResult {
  const { search, ends } = beginSearch(operations, actions);

  /** Returns `undefined` if no window around the return `front` is found to be illegal within `steps`. */
  function searchWindows(front: number, steps: number): SearchResult | undefined {
    const lastStep = allowance.steps + steps;
    for (let radius = 1; radius < ends.length; radius *= 2) {
      const part = windowOf(view, operations, ends, front - radius, front + radius);
      const { search: inside } = beginSearch(part.operations, readActions(part.view, part.operations));
      const result = allowance.run(inside, lastStep - allowance.steps, () => search.bytes + inside.bytes);
      if (result?.kind === 'linearizable') continue;
      if (result?.kind !== 'illegal') return result;
      // The history is known to be linearizable only before `front`, so a later return may not be the first.
      const stuck = ends[front] ?? 0;
      const isFirst =
        result.completing !== undefined && part.operations[result.completing] === operations[stuck];
      return { kind: 'illegal', completing: isFirst ? stuck : undefined };
    }
    return undefined;
  }

  const firstTurn = shortestTurn + operations.length;
  for (let turn = firstTurn; ;) {
    const front = search.furthest;
    const result = allowance.run(search, turn, () => search.bytes);
    if (result !== undefined) return result;
    const isStuck = search.furthest === front;
    const local = isStuck ? searchWindows(front, Math.ceil(turn * windowShare)) : undefined;
    if (local !== undefined) return local;
    turn = isStuck ? 2 * turn : firstTurn;
  }
}

function beginSearch(
  operations: readonly Operation[],
  actions: Actions,
): { readonly search: Search<number>; readonly ends: readonly number[] } {
  const machine = new RegisterMachine(actions);
  const timeline = buildTimeline(operations, machine, 'deadlines');
  const search = new Search(machine, timeline, 'deadlines', new RegisterLookahead(actions, timeline));
  return { search, ends: timeline.ends };
}
