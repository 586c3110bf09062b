/**
 * A run can be required to cover certain faults, such as `fault:partition`. This module lists the
 * requirements that a given fault satisfies, and `lab/check/properties/coverage.ts` counts them.
 */
import type { Fault } from './plan.ts';

export function needsOfFault(fault: Fault): string[] {
  const kind = `fault:${fault.kind}`;
  if (fault.kind === 'partition') return [kind, `${kind}:${fault.cut}`, `${kind}:${fault.shape}`];
  return [kind, ...changesOf(fault)];
}

/**
 * Returns the coverage requirements for the membership change that a fault makes. Reverting the change is not
 * included, because that may happen after the clients have stopped.
 */
export function changesOf(fault: Fault): string[] {
  if (fault.kind !== 'membership') return [];
  const isOne = !/:[2-9]$/.test(fault.target);
  switch (fault.change) {
    case 'add':
      return fault.learner === true ? [] : ['change:add'];
    case 'demote':
      return [isOne ? 'change:demote' : 'change:joint'];
    case 'replace':
      return ['change:joint'];
    case 'remove':
      if (fault.target === 'leader') return ['change:remove', 'change:remove-leader'];
      return [isOne ? 'change:remove' : 'change:joint'];
  }
}
