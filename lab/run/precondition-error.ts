/**
 * Thrown if a test did not reach a state that it needs: a wait timed out, or a fault found no target. This is no
 * evidence of a bug in the node, so a scenario that ends with this error is inconclusive.
 */
export class PreconditionError extends Error {
  override readonly name = 'PreconditionError';
}
