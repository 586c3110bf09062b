/** Extracts the data that the search for a reproducer needs from a failed run. */
import type { Facts } from '../../check/facts/facts.ts';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { MessageIndex } from '../../check/invariants/messages/message-index.ts';
import { isLinearizability } from '../../check/properties/linearizable-writes.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { CapturedExchange } from './steps-of-messages.ts';
import { observedViolations, sameViolations } from './same-violation.ts';
import { detailsOf } from '../../check/violation-formats.ts';

export interface FailedRun {
  readonly facts: Facts;
  readonly exchanges: readonly CapturedExchange[];
  /**
   * A list of rule names, never empty. A scenario reproduces this run if the node violates any one of these
   * rules (see `sameViolations`).
   */
  readonly violations: readonly CheckName[];
  /** The part of `violations` that the run itself shows. The others are only possible causes. */
  readonly observed: readonly CheckName[];
  /** The violated Raft rule, if the evidence names one. */
  readonly rule: RaftRuleName | undefined;
  /** The time in the run at which the failure was observed. */
  readonly untilNs: number;
  /**
   * The client operations that prove the history non-linearizable, as indices of history events. Empty for
   * other kinds of failure.
   */
  readonly proof: ReadonlySet<number>;
  /** The nodes that appear in the evidence for the failure. The node most likely to be faulty comes first. */
  readonly suspects: readonly NodeId[];
}

/** Why it is pointless to search for a reproducer of a run. */
export type Unshrinkable = 'not-failed' | 'no-messages' | 'needs-cluster';

export function failedRun(judgement: Judgement): FailedRun | Unshrinkable {
  const { properties, facts } = judgement;
  const allFailed = properties.filter(({ outcome }) => outcome === 'failed');
  // Prefer a failed property whose evidence names the faulty node. Such evidence is closer to the bug,
  // whereas other properties may show only its consequences.
  const failed = allFailed.find(({ evidence }) => detailsOf(evidence[0]) !== undefined) ?? allFailed[0];
  if (failed === undefined) return 'not-failed';
  if (facts.messages === undefined || facts.messages.length === 0) return 'no-messages';
  const violations = sameViolations(judgement);
  if (violations.length === 0) return 'needs-cluster';
  const [evidence] = failed.evidence;
  const events = (evidence?.events ?? []).flatMap((index) => facts.history[index] ?? []);
  const culprit = detailsOf(evidence);
  const lastNs = Math.max(...events.map(({ time }) => time));
  return {
    facts,
    exchanges: MessageIndex.of(facts.messages).exchanges,
    violations,
    observed: observedViolations(judgement),
    rule: evidence?.rule,
    untilNs: culprit?.atNs ?? (events.length === 0 ? Infinity : lastNs),
    proof: new Set(isLinearizability(failed.name) ? evidence?.events : []),
    suspects: [
      ...(culprit === undefined ? [] : [culprit.node]),
      ...events.flatMap((event) => ('node' in event ? [event.node] : [])).toReversed(),
    ],
  };
}
