/**
 * A property is one check of a whole run, such as linearizability, and has its own file in `properties/`. Its check
 * reports findings, and counts what it examined. `property` turns that into a `CheckResult`:
 *
 * - With findings, the most severe ones decide whether it has failed or is inconclusive.
 * - Without findings, it has passed if it examined anything, and is skipped otherwise.
 */
import { conclude, describeSkip, type CheckOutcome, type Skip } from '../support/check-outcome.ts';
import { isFailure, skippedCheck, type CheckResult, type Concern, type SkipCause } from './check-result.ts';
import type { Evidence } from './evidence.ts';
import type { Facts } from './facts/facts.ts';
import { inconclusive, mostSevere, type PropertyFinding, type SomeFindings } from './finding.ts';

export type Property = (facts: Facts) => PropertyOrSkip;

/** A property that was checked always has a concern and evidence. The evidence of a pass can be empty. */
export type PropertyResult = CheckResult<'passed' | 'failed' | 'inconclusive'> &
  Required<Pick<CheckResult<'passed'>, 'concern' | 'evidence'>>;

/** A skipped property does not change the verdict of the run, and every report lists it. */
export type PropertyOrSkip = PropertyResult | CheckResult<'skipped'>;

/** A property, a sub-check (`property/check`) or a coverage requirement that was not checked. */
export interface SkippedCheck extends Skip {
  readonly name: string;
}

/** Tells a sub-check by its name, because `results.json` has nothing else to tell it by. */
export function isSubCheck({ name }: Pick<SkippedCheck, 'name'>): boolean {
  return name.includes('/');
}

/** What a sub-check returns: its findings, and what it examined, or why it examined nothing. */
export type Check = CheckOutcome & { readonly findings: readonly PropertyFinding[] };

/** What a property examined, or why it examined nothing, and whatever else it has to report. */
type Examination = CheckOutcome & {
  readonly findings?: readonly PropertyFinding[];
  /** The sentence that the report shows if the property passes. */
  readonly holds?: string;
  /** The history events that show `holds`. */
  readonly events?: readonly number[];
  readonly skippedChecks?: readonly SkippedCheck[];
  /** The cause of the result if the property is skipped. Default: `no-evidence`. */
  readonly skipCause?: SkipCause;
};

/** What a property's check returns. A bare list must not be empty, because a pass has to count what was examined. */
export type PropertyOutcome = Examination | SomeFindings;

/**
 * Defines a property that is skipped if it has nothing to examine.
 * @param concern the category of a pass. Any other result has the category of its finding.
 */
export function property(name: string, concern: Concern, check: (facts: Facts) => PropertyOutcome): Property {
  return (facts) => {
    const outcome = asExamination(check(facts));
    const { findings = [], holds, events = [], skippedChecks = [], skipCause = 'no-evidence' } = outcome;
    const parts = skippedChecks.length > 0 && {
      skipped: skippedChecks.map((check) => skippedCheck(`${name}/${check.name}`, 'no-evidence', check)),
    };
    // The failures that the user has accepted are removed first, so that they cannot displace other findings.
    const [first, ...others] = findings.filter(
      ({ verdict, evidence }) => verdict !== 'fail' || facts.accepts?.(name, evidence) !== true,
    );
    if (first !== undefined) return { ...resultOfFindings(name, [first, ...others]), ...parts };
    if ('skipped' in outcome) return skippedCheck(name, skipCause, outcome.skipped);
    const evidence = holds === undefined ? [] : [{ summary: holds, events }];
    return { name, outcome: 'passed', concern, evidence, examined: outcome.examined, ...parts };
  };
}

/** A bare list counts its own findings as examined, so that the property passes if the user accepts all of them. */
function asExamination(outcome: PropertyOutcome): Examination {
  if ('examined' in outcome || 'skipped' in outcome) return outcome;
  const nothing = { reason: 'there was no finding', remedy: '' };
  return { ...conclude({ findings: outcome.length }, nothing), findings: outcome };
}

/** Defines a property that every run must check. If it has nothing to examine, it is inconclusive, not skipped. */
export function requiredProperty(
  name: string,
  concern: Concern,
  check: (facts: Facts) => PropertyOutcome,
): (facts: Facts) => PropertyResult {
  const evaluate = property(name, concern, check);
  return (facts) => {
    const result = evaluate(facts);
    if (result.outcome !== 'skipped') return result;
    return resultOfFindings(name, [inconclusive(concern, `Nothing was examined: ${describeSkip(result)}`)]);
  };
}

/** Returns the outcome of a property that has nothing to check with this plan or these nodes. */
export function notApplicable(skipped: Skip): PropertyOutcome {
  return { skipped, skipCause: 'not-applicable' };
}

/**
 * Combines the sub-checks of a property, and keeps the names of the skipped ones.
 * @param ifNothing the reason and remedy to report if every sub-check was skipped
 */
export function allOf(checks: Readonly<Record<string, Check>>, ifNothing: Skip): Check & Examination {
  const all = Object.entries(checks);
  const counts = all.flatMap(([, check]) => ('examined' in check ? Object.entries(check.examined) : []));
  return {
    ...conclude(Object.fromEntries(counts), ifNothing),
    findings: all.flatMap(([, { findings }]) => findings),
    skippedChecks: all.flatMap(([name, check]) =>
      'skipped' in check && check.findings.length === 0 ? [{ name, ...check.skipped }] : [],
    ),
  };
}

export function resultOfFindings(name: string, findings: SomeFindings): PropertyResult {
  const { verdict, concern, evidence } = mostSevere(findings);
  return unmetResult({ name, concern }, verdict, evidence);
}

/** Replaces the evidence of a property that has not passed. */
export function withEvidence(result: PropertyResult, evidence: readonly Evidence[]): PropertyResult {
  return unmetResult(result, isFailure(result) ? 'fail' : 'undecided', evidence);
}

/**
 * Returns the result of a property that has not passed. Only a failure of safety or liveness is the node's. Any other
 * result is inconclusive, and names its cause.
 */
export function unmetResult(
  { name, concern, skipped }: Pick<PropertyResult, 'name' | 'concern' | 'skipped'>,
  verdict: PropertyFinding['verdict'],
  evidence: readonly Evidence[],
): PropertyResult {
  const common = { name, evidence, ...(skipped && { skipped }) };
  const summary = evidence[0]?.summary ?? verdict;
  if (verdict === 'fail' && (concern === 'safety' || concern === 'liveness'))
    return { ...common, outcome: 'failed', concern, seen: summary };
  const open = { ...common, outcome: 'inconclusive', concern, reason: summary } as const;
  if (verdict === 'fail' && concern === 'lab') return { ...open, cause: 'lab' };
  return { ...open, cause: evidence.some(({ overloaded }) => overloaded) ? 'overload' : 'node' };
}
