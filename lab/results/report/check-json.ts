/** Serializes the results of checks for `results.json` and the testkit. `docs/reference/results.md` has the fields. */
import { concludeCheck, isFailure, type CheckResult, type Concern } from '../../check/check-result.ts';
import type { Evidence } from '../../check/evidence.ts';
import { unmetResult, type PropertyResult, type SkippedCheck } from '../../check/property.ts';
import type { Examined } from '../../support/check-outcome.ts';

/** A property that was checked. `undecided` means inconclusive, and never counts as a pass. */
export type PropertyJson = {
  readonly name: string;
  readonly concern: Concern;
  /** The evidence for the verdict. It can be empty if the property passed. */
  readonly evidence: readonly Evidence[];
  /** The sub-checks that had nothing to examine. The verdict does not cover them. */
  readonly skipped?: readonly SkippedCheck[];
} & ({ readonly verdict: 'pass'; readonly examined: Examined } | { readonly verdict: 'fail' | 'undecided' });

export function propertyToJson(result: PropertyResult): PropertyJson {
  const { name, concern, evidence } = result;
  const parts = result.skipped && { skipped: result.skipped.map(skipToJson) };
  return result.outcome === 'passed'
    ? { name, verdict: 'pass', concern, evidence, examined: result.examined, ...parts }
    : { name, verdict: isFailure(result) ? 'fail' : 'undecided', concern, evidence, ...parts };
}

/** Reads a property back. The earliest files do not count what a pass has examined. */
export function propertyFromJson({
  name,
  verdict,
  concern,
  evidence,
  examined = { 'recorded results': 1 },
}: Omit<PropertyJson, 'skipped'> & { readonly examined?: Readonly<Record<string, number>> }): CheckResult {
  if (verdict !== 'pass') return unmetResult({ name, concern }, verdict, evidence);
  const check = concludeCheck(name, examined);
  return check.outcome === 'passed' ? { ...check, concern, evidence } : check;
}

export function skipToJson({ name, reason, remedy }: CheckResult<'skipped'>): SkippedCheck {
  return { name, reason, remedy };
}

/**
 * The kind is `not-applicable` if the plan or the node's features give the property nothing to check, and
 * `not-checked` if it applies, but its evidence is missing or unusable.
 */
export function skippedPropertyToJson(
  skip: CheckResult<'skipped'>,
): SkippedCheck & { readonly kind: 'not-applicable' | 'not-checked' } {
  return { ...skipToJson(skip), kind: skip.cause === 'not-applicable' ? skip.cause : 'not-checked' };
}
