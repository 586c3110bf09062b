/**
 * The interface through which the search runs a model on a history. Operations are identified by their index.
 */

export interface Machine<State> {
  readonly initial: State;
  /** Whether this operation never changes the state. */
  isReadOnly(operation: number): boolean;
  /** The state after this operation took effect; `undefined` if that is impossible. */
  step(state: State, operation: number): State | undefined;
  equal(a: State, b: State): boolean;
  /** Equal states have equal hashes. */
  hash(state: State): number;
  /** Returns the estimated size of a state in bytes. */
  bytesOf(state: State): number;
  /** False if no operation with an unknown outcome can take effect in this state. */
  admitsUnknown(state: State): boolean;
  /**
   * Returns a key for the operation's effect. Two operations with an unknown outcome get the same key iff
   * they are interchangeable, so the search needs to try only one of them.
   */
  classOf(operation: number): unknown;
}
