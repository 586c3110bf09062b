/** A sequential specification: the behaviour of a correct object under one operation at a time. */
import type { RegisterView } from './blocks/register-view.ts';
import type { Operation } from './operation.ts';

/** Any value but `undefined`, which is how `step` says no. */
export type ModelState = string | number | bigint | boolean | symbol | object | null;

/**
 * Whether an order explains every answer; `undefined` if only a search can tell. In the place of true there may be a
 * function that returns the ids in such an order.
 */
export type Decision = boolean | undefined | (() => readonly number[] | undefined);

/**
 * A sequential specification, as in Porcupine. All functions are pure: `step` never changes the state it is
 * given, and the same arguments always give equal results.
 */
export interface Model<State extends ModelState = ModelState, Input = unknown, Output = unknown> {
  /** Named in messages. */
  readonly name: string;
  /** The values of `f`, for models whose inputs have one: a history with any other is refused. */
  readonly knows?: readonly string[];
  /** Whether an output is an answer to this input at all, right or wrong: a history with any other is refused. */
  readonly isAnswer?: (input: Input, output: Output) => boolean;
  /** The state before anything happened. */
  readonly init: () => State;
  /**
   * The state after `input` was answered with `output`, or `undefined` if that answer is impossible in
   * `state`. Without an answer `output` is `undefined`: then any is allowed, and the step gives the state
   * after the operation took effect.
   */
  readonly step: (state: State, input: Input, output: Output | undefined) => State | undefined;
  /** Whether two states are the same for every future step. By default states are compared as plain data. */
  readonly equal?: (a: State, b: State) => boolean;
  /** Equal states have equal hashes. Give it with `equal`, which alone compares with every earlier state. */
  readonly hash?: (state: State) => string | number;
  /** Operations with different keys never influence each other; each key is checked on its own. */
  readonly partition?: (input: Input) => string;
  /**
   * True for inputs whose step gives back an equal state or refuses, perhaps only with this output. This
   * promise saves much work, and it is checked: an operation is taken early only if its step gave an equal
   * state.
   */
  readonly readOnly?: (input: Input, output?: Output) => boolean;
  /**
   * Which component of its key's object an operation touches, or `undefined` for one that may touch all of
   * it. Operations on different components never see nor change each other's, as those on different elements
   * of a set. If every operation names one, each component is searched by itself.
   */
  readonly component?: (input: Input) => string | number | undefined;
  /**
   * Reads a key's whole history before the search, and returns the same operations with less left open: an
   * unknown outcome that other answers reveal, a shorter interval, equal inputs for operations that no answer
   * tells apart. The same orders must explain both; `undefined` if no order does. Inputs and outputs are the
   * model's, though the type is wider, so that a model with more inputs can serve as one with fewer.
   */
  readonly settle?: (operations: readonly Operation<Input, Output>[]) => readonly Operation[] | undefined;
  /**
   * Reads a key's whole history beforehand, and gives a predicate: false for a state after which some answer
   * is impossible, in any order of the remaining operations. The search never enters a state for which it is
   * false, so it is asked only of states that follow from accepted ones. If it cannot tell, it is true.
   */
  readonly foresee?: (operations: readonly Operation<Input, Output>[]) => (state: State) => boolean;
  /**
   * Reads a key's whole history beforehand, and gives a predicate: false for a state after which no operation
   * of unknown outcome can come next, in any order that explains every answer. The search then tries none.
   */
  readonly admitUnknown?: (operations: readonly Operation<Input, Output>[]) => (state: State) => boolean;
  /** Decides the whole history of a key faster than a search. */
  readonly decide?: (operations: readonly Operation<Input, Output>[]) => Decision;
  /**
   * Decides a whole history in the only look at it. `undefined` as well if an operation is invalid, or does not come
   * after the one before it, or has another key.
   */
  readonly decideAtOnce?: (
    operations: readonly Operation<Input, Output>[],
    keyOf: (input: never) => string,
  ) => Decision;
  /** The same object with states that are quicker to copy and to compare: only a search sees them. */
  readonly compact?: Model<ModelState, Input, Output>;
  /**
   * Operations in the terms of a register. With it, histories of unique values are decided in linear time.
   */
  readonly register?: RegisterView<Input, Output>;
  readonly describeOperation?: (input: Input, output: Output | undefined) => string;
  /** By default a state is described as plain data. */
  readonly describeState?: (state: State) => string;
}

/** The engines only hand a model's states, inputs and outputs back to that model, so they need none of its types. */
export function anyModel<State extends ModelState, Input, Output>(model: Model<State, Input, Output>): Model {
  return model as unknown as Model;
}
