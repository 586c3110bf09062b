/** A sequential specification: how a correct object behaves when operations run one at a time. */
import type { RegisterView } from './blocks/register-view.ts';
import type { Operation } from './operation.ts';

/** A state can be any value except `undefined`, because `step` returns `undefined` to reject an operation. */
export type ModelState = string | number | bigint | boolean | symbol | object | null;

/**
 * The result of a model's own checking algorithm: true if the history is linearizable, false if it is not,
 * and `undefined` if a search is needed. In place of true, the algorithm can return a function that computes
 * the linearization as a list of operation ids.
 */
export type Decision = boolean | undefined | (() => readonly number[] | undefined);

/**
 * A sequential specification, as in Porcupine. All functions must be pure: `step` never mutates its state,
 * and equal arguments always give equal results.
 */
export interface Model<State extends ModelState = ModelState, Input = unknown, Output = unknown> {
  /** The model's name, for error messages. */
  readonly name: string;
  /**
   * The supported values of `input.f`, if inputs have that field. A history with any other value is rejected.
   */
  readonly knows?: readonly string[];
  /** Whether an output has the right shape for this input. A history with a malformed output is rejected. */
  readonly isValidOutput?: (input: Input, output: Output) => boolean;
  /** Returns the initial state. */
  readonly init: () => State;
  /**
   * Applies one operation to `state` and returns the next state. Returns `undefined` if `output` is an
   * impossible response in `state`. If the operation got no response, `output` is `undefined`: return the
   * state after the operation took effect.
   */
  readonly step: (state: State, input: Input, output: Output | undefined) => State | undefined;
  /**
   * Whether two states behave identically in all future steps. By default they are compared as plain data.
   */
  readonly equal?: (a: State, b: State) => boolean;
  /**
   * Hashes a state; equal states must have equal hashes. If you define `equal`, define `hash` too. Otherwise
   * the search compares each state with all earlier ones.
   */
  readonly hash?: (state: State) => string | number;
  /**
   * Returns the partition key. Operations with different keys must be independent; each key is checked alone.
   */
  readonly partition?: (input: Input) => string;
  /**
   * Whether the operation never changes the state, given its input and, if known, its output. The search
   * linearizes such an operation as soon as its response matches the state, which is much faster. As a
   * safeguard, the search also checks that `step` really leaves the state unchanged.
   */
  readonly readOnly?: (input: Input, output?: Output) => boolean;
  /**
   * Splits the object of one key into independent components, such as the elements of a set. Returns the
   * component that an operation touches, or `undefined` if it may touch all of them. If every operation has a
   * component, each component is searched separately.
   */
  readonly component?: (input: Input) => string | number | undefined;
  /**
   * Simplifies a key's history before the search. Return the same operations with less uncertainty, or
   * `undefined` if there is no linearization. For example, resolve unknown outcomes, narrow intervals, or
   * give indistinguishable operations equal inputs. The result must have the same linearizations as the
   * original.
   *
   * The return type omits `Input` and `Output`, so that a model that accepts more inputs is assignable to one
   * that accepts fewer.
   */
  readonly settle?: (operations: readonly Operation<Input, Output>[]) => readonly Operation[] | undefined;
  /**
   * Analyzes a key's history before the search, and returns a predicate on states. The search abandons a
   * state for which the predicate is false. So reject only dead ends: states from which no order of the
   * remaining operations gives the recorded responses. The predicate can assume that it accepted the previous
   * state.
   */
  readonly foresee?: (operations: readonly Operation<Input, Output>[]) => (state: State) => boolean;
  /**
   * Analyzes a key's history before the search, and returns a predicate on states. The predicate says whether
   * the search should try operations with an unknown outcome in that state. It must return true if such an
   * operation could come next in a linearization.
   */
  readonly admitUnknown?: (operations: readonly Operation<Input, Output>[]) => (state: State) => boolean;
  /** Checks the history of one key with a specialized algorithm that is faster than the search. */
  readonly decide?: (operations: readonly Operation<Input, Output>[]) => Decision;
  /**
   * Like `decide`, but validates and checks a whole history in a single pass. Must return `undefined` if an
   * operation is invalid, is out of order, or has a different key than the others.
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
  /** Formats a state for the visualization. By default the state is printed as plain data. */
  readonly describeState?: (state: State) => string;
}

/**
 * Erases a model's type parameters. This is safe because the checker passes states, inputs and outputs only
 * to the model that they belong to.
 */
export function anyModel<State extends ModelState, Input, Output>(model: Model<State, Input, Output>): Model {
  return model as unknown as Model;
}
