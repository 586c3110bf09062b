/** Finds the cause of a failure: the Raft rule that was violated first. */
import type { Facts } from '../facts/facts.ts';
import { raftRuleNames } from '../invariants/catalogue.ts';
import type { PropertyResult } from '../property.ts';
import { formatCause, formatTracedCause } from '../violation-formats.ts';
import { findRelatedViolation } from './related-violation.ts';
import { violationsInTraces } from './trace-violations.ts';

/** Returns undefined if the cause is uncertain, because a wrong hint is worse than none. */
export function causeOf(
  facts: Facts,
  properties: readonly PropertyResult[],
): ReturnType<typeof formatCause> | undefined {
  const violations = violationsInTraces(facts);
  const [first] = violations ?? [];
  if (violations !== undefined && first !== undefined) {
    const ofSameRule = violations.filter(({ rule }) => rule === first.rule);
    const evidence = properties.find(({ verdict }) => verdict === 'fail')?.evidence[0];
    return formatTracedCause(findRelatedViolation(ofSameRule, evidence?.events ?? [], facts) ?? first);
  }
  const hint = hintFrom(properties);
  // If the traces show no violation, all nodes have the same entries. Different hashes must then come from
  // the state machines, not from the logs.
  return violations !== undefined && hint?.rule === 'committed-never-changes'
    ? formatCause('equal-applied-hash')
    : hint;
}

/** Returns the cause that the evidence of the failed properties suggests, without using traces. */
export function hintFrom(properties: readonly PropertyResult[]): ReturnType<typeof formatCause> | undefined {
  const hints = properties
    .filter(({ verdict }) => verdict === 'fail')
    .flatMap(({ evidence }) => evidence)
    .filter(({ rule }) => rule !== undefined);
  // The violations in captured messages are sorted by time. Only the earliest is kept as a possible cause,
  // because the later ones may be its consequences.
  const firstCaptured = hints.find((hint) => hint.deed !== undefined);
  const candidates = hints.filter((hint) => hint === firstCaptured || hint.deed === undefined);
  // The catalogue of rules lists causes before their consequences, so the first matching rule is chosen.
  const first = raftRuleNames.find((name) => candidates.some(({ rule }) => rule === name));
  return first && formatCause(first, candidates.find(({ rule }) => rule === first)?.deed);
}
