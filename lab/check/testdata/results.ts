import { conclude } from '../../support/check-outcome.ts';
import { requiredProperty, type Concern, type PropertyResult, type Verdict } from '../property.ts';
import { RunBuilder } from './run-builder.ts';

/** Returns a result without evidence. A passing result counts one examined operation. */
export function resultOf(name: string, verdict: Verdict, concern: Concern): PropertyResult {
  if (verdict !== 'pass') return { name, verdict, concern, evidence: [] };
  const passing = requiredProperty(name, concern, () =>
    conclude({ operations: 1 }, { reason: '', remedy: '' }),
  );
  return passing(new RunBuilder().build());
}
