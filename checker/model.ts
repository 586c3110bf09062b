/** A sequential specification: how a correct object behaves when operations run one at a time. */
import type { RegisterView } from './blocks/register-view.ts';
import type { Operation } from './operation.ts';

/** Any value except `undefined`, which `step` returns to reject an operation. */
export type ModelState = string | number | bigint | boolean | symbol | object | null;

/**
 * Whether a history is linearizable; `undefined` if a search is needed. Instead of true, it may be a function
 * that returns the operation ids in linearization order.
 */
export type Decision = boolean | undefined | (() => readonly number[] | undefined);

/**
 * A sequential specification, as in Porcupine. All functions must be pure: `step` never mutates its state,
 * and equal arguments always give equal results.
 */
export interface Model<State extends ModelState = ModelState, Input = unknown, Output = unknown> {
  /** Used in error messages. */
  readonly name: string;
  /**
   * The supported values of `input.f`, if inputs have that field. A history with any other value is rejected.
   */
  readonly knows?: readonly string[];
  /** Whether an output has the right shape for this input. A history with a malformed output is rejected. */
  readonly isValidOutput?: (input: Input, output: Output) => boolean;
  /** @deprecated Use `isValidOutput`. If both are set, this one is used. */
  readonly isAnswer?: (input: Input, output: Output) => boolean;
  /** Returns the initial state. */
  readonly init: () => State;
  /**
   * Returns the state after `input` returned `output`, or `undefined` if that response is impossible in
   * `state`. For a pending operation `output` is `undefined`: allow any response, and return the state after
   * the operation took effect.
   */
  readonly step: (state: State, input: Input, output: Output | undefined) => State | undefined;
  /**
   * Whether two states behave identically in all future steps. By default they are compared as plain data.
   */
  readonly equal?: (a: State, b: State) => boolean;
  /**
   * Equal states must have equal hashes. Define it with `equal`, or each state is compared with all earlier
   * ones.
   */
  readonly hash?: (state: State) => string | number;
  /**
   * Returns the partition key. Operations with different keys must be independent; each key is checked alone.
   */
  readonly partition?: (input: Input) => string;
  /**
   * Whether the operation, perhaps only with this output, never changes the state. This speeds up the search
   * a lot. It is verified: an operation is linearized early only if its step returned an equal state.
   */
  readonly readOnly?: (input: Input, output?: Output) => boolean;
  /**
   * Returns the component of its key's object that an operation touches, or `undefined` if it may touch all.
   * Operations on different components must be independent, like those on different elements of a set. If
   * every operation has a component, each component is searched separately.
   */
  readonly component?: (input: Input) => string | number | undefined;
  /**
   * Preprocesses a key's history before the search, and returns the same operations with less uncertainty:
   * unknown outcomes resolved from other responses, narrower intervals, equal inputs for indistinguishable
   * operations. Both histories must have the same linearizations. Returns `undefined` if there are none. The
   * return type is wider than the model's operations, so that a model with more inputs is assignable to one
   * with fewer.
   */
  readonly settle?: (operations: readonly Operation<Input, Output>[]) => readonly Operation[] | undefined;
  /**
   * Analyzes a key's history before the search, and returns a pruning predicate. The predicate is false for a
   * state from which some response is impossible in every order of the remaining operations, and true if in
   * doubt. The search never enters a rejected state, so it tests only successors of accepted states.
   */
  readonly foresee?: (operations: readonly Operation<Input, Output>[]) => (state: State) => boolean;
  /**
   * Analyzes a key's history before the search, and returns a predicate that is false for a state in which no
   * pending operation can come next in any linearization. The search then tries none in that state.
   */
  readonly admitUnknown?: (operations: readonly Operation<Input, Output>[]) => (state: State) => boolean;
  /** Checks the history of one key with a specialized algorithm that is faster than the search. */
  readonly decide?: (operations: readonly Operation<Input, Output>[]) => Decision;
  /**
   * Validates and checks a whole history in a single pass. Must also return `undefined` if an operation is
   * invalid, is out of order, or has a different key.
   */
  readonly decideAtOnce?: (
    operations: readonly Operation<Input, Output>[],
    keyOf: (input: never) => string,
  ) => Decision;
  /** An equivalent model whose states are cheaper to copy and compare. Only the search uses it. */
  readonly compact?: Model<ModelState, Input, Output>;
  /** Maps operations to register actions, so that histories with unique values are checked in linear time. */
  readonly register?: RegisterView<Input, Output>;
  readonly describeOperation?: (input: Input, output: Output | undefined) => string;
  /** By default a state is described as plain data. */
  readonly describeState?: (state: State) => string;
}

/** Erases a model's types. The engines only pass states, inputs and outputs back to the same model. */
export function anyModel<State extends ModelState, Input, Output>(model: Model<State, Input, Output>): Model {
  return model as unknown as Model;
}
