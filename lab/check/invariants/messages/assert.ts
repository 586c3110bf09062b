/**
 * Assertions on the monitor's own bookkeeping. They must hold whatever the nodes send: anything that a node can
 * violate is a rule. They run only while a message or a status is checked, never while it is recorded.
 */
import { LabError } from '../../../support/lab-error.ts';

export class MonitorError extends LabError {
  constructor(invariant: string) {
    super(
      'environment',
      `the message monitor expected that ${invariant}. This is a bug in the lab, not in the node; please report it.`,
    );
  }
}

export function assert(condition: boolean, invariant: string): asserts condition {
  if (!condition) throw new MonitorError(invariant);
}

/** Accepts NaN, which the decoder of a binary protocol can return for a malformed field. */
export function assertAtMost(value: number, limit: number, invariant: string): void {
  if (value > limit) throw new MonitorError(`${invariant}, but ${value} exceeds ${limit}`);
}
