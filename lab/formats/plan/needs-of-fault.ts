/** The needs of a plan that a fault meets once it was in force, by name; `lab/check/properties/coverage.ts` counts them. */
import type { Fault } from './plan.ts';

export function needsOfFault(fault: Fault): string[] {
  const kind = `fault:${fault.kind}`;
  if (fault.kind === 'partition') return [kind, `${kind}:${fault.cut}`, `${kind}:${fault.shape}`];
  return [kind, ...changesOf(fault)];
}

/** The changes that a step must cause while operations are open; the way back may come when all is over. */
export function changesOf(fault: Fault): string[] {
  if (fault.kind !== 'membership') return [];
  const isOne = !/:[2-9]$/.test(fault.target);
  switch (fault.change) {
    case 'add':
      return ['change:add'];
    case 'demote':
      return [isOne ? 'change:demote' : 'change:joint'];
    case 'replace':
      return ['change:joint'];
    case 'remove':
      if (fault.target === 'leader') return ['change:remove', 'change:remove-leader'];
      return [isOne ? 'change:remove' : 'change:joint'];
  }
}
