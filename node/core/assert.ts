/** The safety properties of Raft (figure 3) whose violation a single node can detect on its own. */
type SafetyProperty = 'election-safety' | 'leader-completeness';

/** A violated Raft invariant. The node stops, because continuing could spread the damage to other nodes. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
  /**
   * The Raft safety property that was violated. Undefined for an internal invariant of this implementation.
   */
  readonly property: SafetyProperty | undefined;

  constructor(invariant: string, property?: SafetyProperty) {
    super(`Raft invariant violated: expected that ${invariant}.`);
    this.property = property;
  }
}

/**
 * Switch for `assert`. Assertions are always on, except in the experiment that measures which bugs can be
 * detected from client responses alone.
 */
export const assertions = { areOn: true };

/**
 * Throws `InvariantViolation` if `condition` is false.
 * @param invariant the expected condition in words, including the actual values. Code that runs for every
 * message passes a function, so that the text is built only if the assertion fails.
 */
export function assert(
  condition: boolean,
  invariant: string | (() => string),
  property?: SafetyProperty,
): asserts condition {
  if (condition || !assertions.areOn) return;
  throw new InvariantViolation(typeof invariant === 'string' ? invariant : invariant(), property);
}
