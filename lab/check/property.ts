/**
 * The types and helpers for properties. A property is one check of a whole run, such as linearizability, and
 * has its own file in `properties/`.
 */
import { conclude, describeSkip, type CheckOutcome, type Skip } from '../support/check-outcome.ts';
import { exceededLimit, spinningMs } from '../formats/history/delays.ts';
import { isFailure, skippedCheck, type CheckResult, type Concern, type SkipCause } from './check-result.ts';
import type { Evidence } from './evidence.ts';
import type { Facts } from './facts/facts.ts';
import type { Span } from './facts/periods.ts';
import { worstFirst, type Impact } from './rules/impacts.ts';
import { raftRules } from './rules/rules.ts';
import { nsPerMs, seconds } from './format.ts';

/** A property, a sub-check (`property/check`) or a coverage requirement that was not checked. */
export interface SkippedCheck extends Skip {
  readonly name: string;
}

/** Stored results have only the name to tell this by. */
export function isSubCheck({ name }: Pick<SkippedCheck, 'name'>): boolean {
  return name.includes('/');
}

/** A property that was checked always has a concern and evidence. The evidence of a pass can be empty. */
export type PropertyResult = CheckResult<'passed' | 'failed' | 'inconclusive'> &
  Required<Pick<CheckResult<'passed'>, 'concern' | 'evidence'>>;

/** A skipped property does not change the verdict of the run, and every report lists it. */
export type PropertyOrSkip = PropertyResult | CheckResult<'skipped'>;

/** Evidence of a failure, or the reason why a check is inconclusive. */
export interface PropertyFinding {
  readonly verdict: 'fail' | 'undecided';
  readonly concern: Concern;
  readonly evidence: Evidence;
}

/** The result of one check: its findings, and an outcome that says whether it had anything to examine. */
export type Check = CheckOutcome & { readonly findings: readonly PropertyFinding[] };

interface OutcomeFields {
  /** If there are any findings, the most severe ones determine the verdict. */
  readonly findings?: readonly PropertyFinding[];
  /** The sentence that the report shows if the property passes. */
  readonly holds?: string;
  readonly events?: readonly number[];
  readonly skippedChecks?: readonly SkippedCheck[];
  /** The cause of the result if the property is skipped. Default: `no-evidence`. */
  readonly skipCause?: SkipCause;
}

/**
 * What a property's check returns: either at least one finding, or a `CheckOutcome`. An empty list of
 * findings is not enough for a pass, because a pass must also count what was examined.
 */
export type PropertyOutcome =
  | readonly [PropertyFinding, ...PropertyFinding[]]
  | (CheckOutcome & OutcomeFields);

export type Property = (facts: Facts) => PropertyOrSkip;

/**
 * Defines a property that is skipped if it has nothing to examine.
 * @param concern the category of the result if the property passes. If it fails, the finding determines the
 * category.
 */
export function property(name: string, concern: Concern, check: (facts: Facts) => PropertyOutcome): Property {
  return (facts) => {
    const outcome = withoutAccepted(name, check(facts), facts);
    if (!('examined' in outcome || 'skipped' in outcome)) return worstOf(name, outcome[0], outcome);
    const { findings = [], holds, events = [], skippedChecks = [], skipCause = 'no-evidence' } = outcome;
    const parts = skippedChecks.length > 0 && {
      skipped: skippedChecks.map((check) => skippedCheck(`${name}/${check.name}`, 'no-evidence', check)),
    };
    if (findings[0] !== undefined) return { ...worstOf(name, findings[0], findings), ...parts };
    if ('skipped' in outcome) return skippedCheck(name, skipCause, outcome.skipped);
    const evidence = holds === undefined ? [] : [{ summary: holds, events }];
    return { name, outcome: 'passed', concern, evidence, examined: outcome.examined, ...parts };
  };
}

/** Removes the failures that the user has accepted, before they can displace other findings. */
function withoutAccepted(name: string, outcome: PropertyOutcome, { accepts }: Facts): PropertyOutcome {
  if (accepts === undefined) return outcome;
  const isLeft = ({ verdict, evidence }: PropertyFinding): boolean =>
    verdict !== 'fail' || !accepts(name, evidence);
  if ('examined' in outcome || 'skipped' in outcome)
    return { ...outcome, findings: (outcome.findings ?? []).filter(isLeft) };
  const nothing = { reason: 'there was no finding', remedy: '' };
  return { ...conclude({ findings: outcome.length }, nothing), findings: outcome.filter(isLeft) };
}

/**
 * Defines a property that every run must check. If it has nothing to examine, it is inconclusive, not
 * skipped.
 */
export function requiredProperty(
  name: string,
  concern: Concern,
  check: (facts: Facts) => PropertyOutcome,
): (facts: Facts) => PropertyResult {
  const evaluate = property(name, concern, check);
  return (facts) => {
    const result = evaluate(facts);
    if (result.outcome !== 'skipped') return result;
    return resultOfFinding(name, inconclusive(concern, `Nothing was examined: ${describeSkip(result)}`));
  };
}

/** Returns the result of a property whose only finding is the given one. */
export function resultOfFinding(
  name: string,
  { verdict, concern, evidence }: PropertyFinding,
): PropertyResult {
  return unmet({ name, concern }, verdict, [evidence]);
}

/** Replaces the evidence of a property that has not passed. */
export function withEvidence(result: PropertyResult, evidence: readonly Evidence[]): PropertyResult {
  return unmet(result, isFailure(result) ? 'fail' : 'undecided', evidence);
}

/** Makes a result inconclusive, and gives the reason before its evidence. */
export function excused(result: PropertyResult, reason: Evidence): PropertyResult {
  return unmet(result, 'undecided', [reason, ...result.evidence]);
}

/** Derives the fields that all checks have from the evidence. Only a failure of safety or liveness is the node's. */
function unmet(
  { name, concern, skipped }: Pick<PropertyResult, 'name' | 'concern' | 'skipped'>,
  verdict: PropertyFinding['verdict'],
  evidence: readonly Evidence[],
): PropertyResult {
  const own = { name, evidence, ...(skipped && { skipped }) };
  const seen = evidence[0]?.summary ?? verdict;
  if (verdict === 'fail' && (concern === 'safety' || concern === 'liveness'))
    return { ...own, outcome: 'failed', concern, seen };
  const otherCause = evidence.some((each) => each.overloaded === true) ? 'overload' : 'node';
  const cause = verdict === 'fail' && concern === 'lab' ? 'lab' : otherCause;
  return { ...own, outcome: 'inconclusive', concern, cause, reason: seen };
}

/** Returns the outcome of a property that has nothing to check with this plan or these nodes. */
export function notApplicable(skipped: Skip): PropertyOutcome {
  return { skipped, skipCause: 'not-applicable' };
}

/**
 * Combines the sub-checks of a property, and keeps the names of the skipped ones.
 * @param ifNothing the reason and remedy to report if every sub-check was skipped
 */
export function allOf(checks: Readonly<Record<string, Check>>, ifNothing: Skip): Check & OutcomeFields {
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

function worstOf(name: string, first: PropertyFinding, findings: readonly PropertyFinding[]): PropertyResult {
  const worst = findings.reduce((a, b) => (rank(b) < rank(a) ? b : a), first);
  const evidence = findings
    .filter((finding) => rank(finding) === rank(worst))
    .map((finding) => finding.evidence);
  return unmet({ name, concern: worst.concern }, worst.verdict, shown(worst.verdict, bySeverity(evidence)));
}

/** Reports explain the first piece of evidence, which must not be the violation of a lesser rule beside a worse one. */
function bySeverity(all: readonly Evidence[]): readonly Evidence[] {
  const rated = all.flatMap((evidence) => {
    const impact = impactOfRule(evidence);
    return impact === undefined ? [] : { evidence, ...impact };
  });
  return rated.length < all.length ? all : rated.toSorted(worstFirst).map(({ evidence }) => evidence);
}

/** Returns undefined for evidence that names no rule. */
export function impactOfRule({ rule, impact }: Evidence): Impact | undefined {
  return impact ?? (rule && raftRules[rule].impact);
}

/**
 * Ranks a finding by severity, with 0 as the most severe. A safety violation comes first because it often
 * causes a liveness failure, and either one can cause an inconclusive result.
 */
function rank({ verdict, concern }: PropertyFinding): number {
  if (verdict === 'undecided') return 2;
  return concern === 'liveness' ? 1 : 0;
}

/**
 * Limits the evidence shown for one property, because a faulty node may repeat its violation in every status.
 */
export const evidenceMax = 8;

/** Keeps the first `evidenceMax` pieces of evidence of a failure, and adds a count of the omitted ones. */
function shown(verdict: PropertyFinding['verdict'], evidence: readonly Evidence[]): readonly Evidence[] {
  if (verdict === 'undecided' || evidence.length <= evidenceMax) return evidence;
  const more = evidence.length - evidenceMax;
  return [
    ...evidence.slice(0, evidenceMax),
    { summary: `… and ${more} more of the same kind, in the history.`, events: [] },
  ];
}

export function violation(evidence: Evidence): PropertyFinding {
  return { verdict: 'fail', concern: 'safety', evidence };
}

/**
 * Returns an inconclusive finding.
 * @param summary what is inconclusive, and how to get a conclusive run
 */
export function inconclusive(
  concern: Concern,
  summary: string,
  events: readonly number[] = [],
): PropertyFinding {
  return { verdict: 'undecided', concern, evidence: { summary, events } };
}

/** Returns a finding that is inconclusive because the machine was overloaded. */
export function overloaded(
  concern: Concern,
  summary: string,
  events: readonly number[] = [],
): PropertyFinding {
  return { verdict: 'undecided', concern, evidence: { summary, events, overloaded: true } };
}

/**
 * Returns the finding for a node that missed a time limit of `limitNs`. Normally this is a liveness failure.
 * The finding is inconclusive if an overloaded machine may have caused the delay.
 *
 * @param measured the interval from the start of the time limit until the node was seen to be late
 */
export function late(facts: Facts, measured: Span, limitNs: number, evidence: Evidence): PropertyFinding {
  if (exceededLimit(facts, measured, limitNs / nsPerMs))
    return { verdict: 'fail', concern: 'liveness', evidence: withSpinning(facts, measured, evidence) };
  const why =
    `However, the machine was overloaded during these ${seconds(measured.toNs - measured.fromNs)} (the lab stalled, or processes waited for a CPU), ` +
    `so the node may not have had its full ${seconds(limitNs)}. Run the test again on a machine with less load.`;
  return overloaded('liveness', `${evidence.summary} ${why}`, evidence.events);
}

/** Points out a busy loop, if the nodes were spinning for most of the interval. */
export function withSpinning(facts: Facts, measured: Span, evidence: Evidence): Evidence {
  const spinningNs = spinningMs(facts, measured) * nsPerMs;
  if (2 * spinningNs <= measured.toNs - measured.fromNs) return evidence;
  const line = `The nodes kept the CPU or the links busy for ${seconds(spinningNs)} in which no write succeeded.`;
  return { ...evidence, details: [...(evidence.details ?? []), line] };
}
