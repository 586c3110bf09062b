/** A finding is one thing that a property has to report. The most severe findings decide the property's result. */
import type { Concern } from './check-result.ts';
import type { Evidence } from './evidence.ts';
import { worstFirst, type Impact } from './rules/impacts.ts';
import { raftRules } from './rules/rules.ts';

/** Evidence of a failure, or the reason why a check is inconclusive. */
export interface PropertyFinding {
  readonly verdict: 'fail' | 'undecided';
  readonly concern: Concern;
  readonly evidence: Evidence;
}

export type SomeFindings = readonly [PropertyFinding, ...PropertyFinding[]];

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

/** Returns the verdict and the concern of the most severe finding, and the evidence of all that are as severe. */
export function mostSevere(
  findings: SomeFindings,
): Omit<PropertyFinding, 'evidence'> & { readonly evidence: readonly Evidence[] } {
  const worst = findings.reduce((a, b) => (rank(b) < rank(a) ? b : a));
  const all = byImpact(findings.filter((each) => rank(each) === rank(worst)).map(({ evidence }) => evidence));
  return { ...worst, evidence: worst.verdict === 'fail' ? shortened(all) : all };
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
 * Puts the violation with the worst impact first, because reports explain the first piece of evidence. The order stays
 * if some piece names no rule, and so cannot be compared.
 */
function byImpact(all: readonly Evidence[]): readonly Evidence[] {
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

/** Limits the evidence shown for one failure, because a faulty node may repeat its violation in every status. */
export const evidenceMax = 8;

/** Keeps the first `evidenceMax` pieces of evidence, and adds a count of the omitted ones. */
function shortened(evidence: readonly Evidence[]): readonly Evidence[] {
  if (evidence.length <= evidenceMax) return evidence;
  const more = evidence.length - evidenceMax;
  return [
    ...evidence.slice(0, evidenceMax),
    { summary: `… and ${more} more of the same kind, in the history.`, events: [] },
  ];
}
