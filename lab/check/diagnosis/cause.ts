/** Finds the cause of a failure: the Raft rule that was violated first. */
import { isFailure } from '../check-result.ts';
import type { Evidence } from '../evidence.ts';
import type { Facts } from '../facts/facts.ts';
import { raftRuleNames } from '../rules/rules.ts';
import type { PropertyResult } from '../property.ts';
import {
  formatDetails,
  detailsOf,
  formatCause,
  formatTracedCause,
  type Cause,
} from '../violation-formats.ts';
import { findRelatedViolation } from './related-violation.ts';
import { violationsInTraces } from './trace-violations.ts';
import { explanationsOf, timesOf, type CanExplain } from './can-explain.ts';

/** A trace line gets its time when the lab reads it, which can be this much later than the response that follows it. */
const traceLagNs = 250e6;

/**
 * Returns the cause of a run's failure. Returns undefined if the cause is uncertain, because a wrong hint is
 * worse than none.
 */
export function causeOf(facts: Facts, properties: readonly PropertyResult[]): Cause | undefined {
  const violations = violationsInTraces(facts);
  const failed = properties.find(isFailure);
  const canExplain: CanExplain = failed === undefined ? () => true : explanationsOf(failed, facts);
  const candidates = (violations ?? []).filter((violation) =>
    canExplain(
      violation.rule,
      (violation.operation?.startNs ?? formatDetails(violation).atNs ?? 0) - traceLagNs,
    ),
  );
  const [first] = candidates;
  if (first !== undefined) {
    const ofSameRule = candidates.filter(({ rule }) => rule === first.rule);
    return formatTracedCause(
      findRelatedViolation(ofSameRule, failed?.evidence[0]?.events ?? [], facts) ?? first,
    );
  }
  const isCandidate = (evidence: Evidence): boolean =>
    evidence.rule !== undefined && canExplain(evidence.rule, timesOf(evidence, facts)[0] ?? 0);
  const hint = hintFrom(
    properties.map((each) =>
      each === failed ? each : { ...each, evidence: each.evidence.filter(isCandidate) },
    ),
  );
  // The traces show no violation, so all nodes have the same entries. If the nodes' state hashes differ
  // anyway, the bug is in the state machines, not in the logs.
  return violations?.length === 0 && hint?.rule === 'committed-never-changes'
    ? formatCause('equal-applied-hash')
    : hint;
}

export function causeWithoutTraces(facts: Facts, properties: readonly PropertyResult[]): Cause | undefined {
  return causeOf({ ...facts, traces: undefined }, properties);
}

/** Infers the cause from the evidence of the failed properties alone, without the nodes' traces. */
export function hintFrom(properties: readonly PropertyResult[]): Cause | undefined {
  const failed = properties.filter(isFailure);
  // A stall explains neither a crash nor a safety violation.
  const hasWorse = failed.some(({ name, concern }) => name === 'alive' || concern === 'safety');
  const all = failed
    .filter(({ name, concern }) => name === 'alive' || concern !== 'liveness' || !hasWorse)
    .flatMap(({ evidence }) => evidence)
    .filter(({ rule }) => rule !== undefined);
  // A node that lowers its term while it runs also persists the lower term, which looks like a loss in a restart.
  const lowersTerm = all.some(({ rule }) => rule === 'terms-grow');
  const hints = all.filter(({ rule }) => !lowersTerm || rule !== 'term-remembered');
  // A hint with details is a violation found in captured messages. These hints are sorted by time. Keep only
  // the earliest, because the later ones may be its consequences.
  const firstCaptured = hints.find((hint) => detailsOf(hint) !== undefined);
  const candidates = hints.filter((hint) => hint === firstCaptured || detailsOf(hint) === undefined);
  // The catalogue of rules lists causes before their consequences, so the first matching rule is chosen.
  const first = raftRuleNames.find((name) => candidates.some(({ rule }) => rule === name));
  return first && formatCause(first, detailsOf(candidates.find(({ rule }) => rule === first)));
}
