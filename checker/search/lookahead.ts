/** The interface through which the search learns which steps it can skip, given the rest of the history. */
import type { PendingList } from './pending-list.ts';

/** `front` is the earliest return of any remaining operation, as an index into `Timeline.ends`. */
export interface Lookahead<State> {
  /** False if a later response becomes impossible when this operation changes the state now. */
  allows(state: State, operation: number, front: number): boolean;
  /** Every refusal by `allows` so far follows from the operations that were called by this return. */
  readonly reliedOn: number;
  /**
   * Returns the operations of `pendingList` that are worth trying next.
   * @param waiting the open `ok` operations that are not linearized yet.
   */
  select(
    state: State,
    front: number,
    waiting: readonly number[],
    pendingList: PendingList,
  ): PendingList | undefined;
}
