/** Chooses the one piece of evidence that an explanation follows, and the rule that may be named beside it. */
import { timesOf } from '../../check/diagnosis/can-explain.ts';
import type { Evidence } from '../../check/evidence.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { PropertyResult } from '../../check/property.ts';
import { raftRules } from '../../check/rules/rules.ts';
import type { Judgement } from '../../check/verdict.ts';
import { detailsOf, formatCause, type Cause } from '../../check/violation-formats.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { locateViolation, type LocatedViolation } from './locate-violation.ts';
import { dataLossIn } from '../../check/diagnosis/data-loss.ts';
import { isLinearizability } from '../../check/properties/linearizable-writes.ts';

interface SelectedFinding {
  readonly evidence: Evidence;
  /** The client operations in the evidence. */
  readonly core: readonly Operation[];
  readonly violation?: LocatedViolation;
  /** Whether the failed check itself saw the violation, or another that followed from it. */
  readonly isOwn?: boolean;
}

export function selectFinding(failed: PropertyResult, judgement: Judgement): SelectedFinding {
  const { facts, properties, cause: diagnosis } = judgement;
  // A guess must not select the evidence: among many lost keys, one fits any guess.
  const proof =
    diagnosis && isObserved(diagnosis)
      ? failed.evidence.find(({ rule, harm }) => rule === diagnosis.rule && harm === failed.evidence[0]?.harm)
      : undefined;
  const evidence = lostWriteIn(failed, facts) ??
    proof ??
    failed.evidence[0] ?? { summary: `${failed.name} failed.`, events: [] };
  const core = facts.operations.filter(({ invoke }) => evidence.events.includes(invoke.index));
  if (diagnosis === undefined) return { evidence, core };
  const cause = isRelated(diagnosis, evidence, failed, judgement)
    ? diagnosis
    : evidence.rule && formatCause(evidence.rule, detailsOf(evidence));
  const located = locateViolation(cause, core, facts, properties);
  if (
    cause === undefined ||
    !isObserved(cause) ||
    located === undefined ||
    isOutside(located, evidence, facts)
  )
    return { evidence, core };
  const { operation, ...withoutOperation } = located;
  const hasOtherKey =
    operation !== undefined && core.length > 0 && core.every(({ key }) => key !== operation.key);
  const violation = hasOtherKey ? withoutOperation : located;
  const isOwn =
    !hasOtherKey &&
    (failed.name === cause.rule || evidence.rule === cause.rule || detailsOf(evidence) !== undefined);
  return { evidence, core, violation, isOwn };
}

/** A write-once key shows a loss best, because the headline can then count the lost writes. The shortest has the fewest faults. */
function lostWriteIn({ name, evidence }: PropertyResult, facts: Facts): Evidence | undefined {
  const lost = new Set(isLinearizability(name) ? dataLossIn(facts)?.losses.map(({ key }) => key) : []);
  const lengthOf = ({ events }: Evidence): number => (events.at(-1) ?? 0) - (events[0] ?? 0);
  return evidence
    .filter(({ events: [first] }) =>
      facts.operations.some(({ invoke, key }) => invoke.index === first && lost.has(key)),
    )
    .toSorted((a, b) => lengthOf(a) - lengthOf(b))[0];
}

/** Traces, captured messages and the simulator show a violation itself. Statuses and responses show only a few. */
export function isObserved(cause: Cause): boolean {
  const { showsInOwnStatuses, showsInResponses } = raftRules[cause.rule];
  return detailsOf(cause) !== undefined || showsInOwnStatuses === true || showsInResponses === true;
}

/** A rule that another property names needs evidence from the same time, and never explains an exit. */
function isRelated(
  cause: Cause,
  evidence: Evidence,
  failed: PropertyResult,
  { properties, facts }: Judgement,
): boolean {
  if (detailsOf(cause) !== undefined || cause.rule === evidence.rule) return true;
  // With traces, the diagnosis narrows different hashes down to the state machine.
  if (cause.rule === 'equal-applied-hash' && evidence.rule === 'committed-never-changes') return true;
  if (failed.name === 'alive') return false;
  const [fromNs = 0] = timesOf(evidence, facts);
  return properties
    .flatMap((property) => (property === failed ? [] : property.evidence))
    .some((other) => other.rule === cause.rule && timesOf(other, facts).some((timeNs) => timeNs >= fromNs));
}

/** Whether a violation is known only from statuses before or after the evidence. It is then another finding. */
function isOutside({ atNs, details, rule }: LocatedViolation, evidence: Evidence, facts: Facts): boolean {
  if (atNs === undefined || details !== undefined || rule === evidence.rule) return false;
  const times = timesOf(evidence, facts);
  return atNs < (times[0] ?? -Infinity) || atNs > (times.at(-1) ?? Infinity);
}
