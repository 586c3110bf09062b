/** The safety properties of Raft (figure 3) that a single node can find violated. */
type SafetyProperty = 'election-safety' | 'leader-completeness';

/** A violated Raft invariant. The node stops, because continuing could spread the damage to other nodes. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
  /** Undefined if the invariant is internal to this implementation. */
  readonly property: SafetyProperty | undefined;

  constructor(invariant: string, property?: SafetyProperty) {
    super(`Raft invariant violated: expected that ${invariant}.`);
    this.property = property;
  }
}

/** Assertions are always on, except when the lab measures which bugs clients can detect without them. */
export const assertions = { areOn: true };

/** @param invariant the condition as a statement, including the actual values. */
export function assert(condition: boolean, invariant: string, property?: SafetyProperty): asserts condition {
  if (!condition && assertions.areOn) throw new InvariantViolation(invariant, property);
}
