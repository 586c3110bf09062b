import { conclude, type Examined } from '../../support/check-outcome.ts';

/** Builds the evidence of a passing result, for tests. */
export function examinedOf(counts: Readonly<Record<string, number>>): Examined {
  const outcome = conclude(counts, { reason: '', remedy: '' });
  if ('skipped' in outcome) throw new RangeError('a pass needs a count above zero');
  return outcome.examined;
}
