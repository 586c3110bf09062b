/** The search's view of a model and a history, in which operations are identified by index. */

export interface Machine<State> {
  readonly initial: State;
  /** Whether each change overwrites all earlier ones, as a write to a register does. */
  readonly forgets: boolean;
  /** Whether this operation never changes the state. */
  isReadOnly(operation: number): boolean;
  /** The state after this operation took effect; `undefined` if that is impossible. */
  step(state: State, operation: number): State | undefined;
  equal(a: State, b: State): boolean;
  /** Equal states have equal hashes. */
  hash(state: State): number;
  /** Returns the estimated size of a state in bytes. */
  bytesOf(state: State): number;
  /** False if no pending operation can take effect in this state. */
  admitsUnknown(state: State): boolean;
  /**
   * Returns an equivalence class. Two pending operations have the same class iff they are interchangeable.
   */
  classOf(operation: number): unknown;
}
