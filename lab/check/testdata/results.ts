import { conclude } from '../../support/check-outcome.ts';
import type { Concern } from '../check-result.ts';
import type { Evidence } from '../evidence.ts';
import { requiredProperty, unmetResult, type PropertyResult } from '../property.ts';
import { RunBuilder } from './run-builder.ts';

/** Returns a result with the given evidence, if it is no pass. A passing result counts one examined operation. */
export function resultOf(
  name: string,
  verdict: 'pass' | 'fail' | 'undecided',
  concern: Concern,
  evidence: readonly Evidence[] = [],
): PropertyResult {
  if (verdict !== 'pass') return unmetResult({ name, concern }, verdict, evidence);
  const passing = requiredProperty(name, concern, () =>
    conclude({ operations: 1 }, { reason: '', remedy: '' }),
  );
  return passing(new RunBuilder().build());
}
