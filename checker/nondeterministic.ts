/**
 * Converts a nondeterministic model into a deterministic one. Each state of the new model is the set of
 * states that the original could be in.
 */
import type { Model, ModelState } from './model.ts';
import { structuralKey } from './search/structural-key.ts';

/**
 * Like `Model`, but `init` and `step` return a list of all possible states. `step` returns an empty list if
 * the response is impossible. States must be plain data.
 */
export interface NondeterministicModel<State extends ModelState, Input, Output> {
  readonly name: string;
  readonly init: () => readonly State[];
  readonly step: (state: State, input: Input, output: Output | undefined) => readonly State[];
  readonly partition?: (input: Input) => string;
  /**
   * True for inputs that never change the state, although their response may rule out some possible states.
   */
  readonly readOnly?: (input: Input) => boolean;
  readonly describeOperation?: (input: Input, output: Output | undefined) => string;
  readonly describeState?: (state: State) => string;
}

/** The power-set construction: returns a deterministic model that allows exactly the same responses. */
export function determinize<State extends ModelState, Input, Output>(
  model: NondeterministicModel<State, Input, Output>,
): Model<readonly State[], Input, Output> {
  const { partition, readOnly, describeOperation, describeState } = model;
  return {
    name: model.name,
    init: () => canonical(model.init()),
    step: (states, input, output) => {
      const next = canonical(states.flatMap((state) => model.step(state, input, output)));
      return next.length === 0 ? undefined : next;
    },
    ...(partition && { partition }),
    ...(readOnly && { readOnly }),
    ...(describeOperation && { describeOperation }),
    ...(describeState && { describeState: (states) => states.map(describeState).join(' or ') }),
  };
}

/** Deduplicates the states and sorts them by content. */
function canonical<State>(states: readonly State[]): readonly State[] {
  const byKey = new Map(states.map((state) => [structuralKey(state), state]));
  return [...byKey].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, state]) => state);
}
