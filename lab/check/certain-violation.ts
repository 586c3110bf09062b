/**
 * Checks a run in progress with the properties of the final verdict. A violation is certain if nothing that is
 * still under way can excuse it. Linearizability is left to the workload's monitor, which is incremental.
 */
import type { CertainViolation } from '../formats/history/history.ts';
import { findBypass } from './bypass.ts';
import { factsOf, type Facts, type Run } from './facts/facts.ts';
import { activeFaultsOf } from './facts/periods.ts';
import { nsPerMs } from './format.ts';
import { alive } from './properties/alive.ts';
import { membership } from './properties/membership/membership.ts';
import { messages } from './properties/messages.ts';
import { quorum } from './properties/quorum.ts';
import { responseFormat } from './properties/response-format.ts';
import { statusInvariantsIfReported } from './properties/status/status-invariants.ts';
import type { Property, PropertyOrSkip, PropertyResult } from './property.ts';

/** The time for the next statuses to show that the nodes bypass the lab's links. */
const bypassShownNs = 500 * nsPerMs;

/** The properties that can stop a run, the cheapest first, each with the time up to which its evidence is final. */
export const stoppingProperties: readonly (readonly [
  name: string,
  Property,
  untilNs: (facts: Facts) => number,
])[] = [
  ['alive', alive, ({ endNs }) => endNs],
  ['answers', responseFormat, faultsKnownNs],
  ['status-promises', statusInvariantsIfReported, ({ endNs }) => endNs],
  ['membership', membership, ({ endNs }) => endNs - bypassShownNs],
  ['quorum', quorum, ({ endNs }) => endNs - bypassShownNs],
  ['messages', messages, messagesKnownNs],
];

/** @param run the beginning of a run, before the phase `heal`. Its messages may lag behind its history. */
export function certainViolation(run: Run): CertainViolation | undefined {
  const facts = factsOf(run);
  for (const [property, check, untilNs] of stoppingProperties) {
    if (run.plan.judgedBy?.includes(property) === false) continue;
    const stoppedAt = { property, until: Math.max(0, untilNs(facts)) };
    const result = check({ ...facts, stoppedAt });
    if (!isUnsafe(result)) continue;
    const isFinal = (index: number): boolean => (run.history[index]?.time ?? Infinity) <= stoppedAt.until;
    if (result.evidence[0]?.events.every(isFinal) === true)
      return findBypass(facts) === undefined ? stoppedAt : undefined;
  }
  return undefined;
}

export function isUnsafe(result: PropertyOrSkip): result is PropertyResult {
  return result.outcome === 'failed' && result.concern === 'safety';
}

/** A fault can truncate a response before the history names the links that it affects. */
function faultsKnownNs({ periods }: Facts): number {
  return periods.findLast((period) => activeFaultsOf(period) !== undefined)?.toNs ?? 0;
}

/**
 * Returns the latest time up to which the messages have arrived and show every configuration in use. A leader can
 * use a configuration before it sends it, and a sole voter can even commit it.
 */
function messagesKnownNs({ periods, messages: lines = [], endNs }: Facts): number {
  const arrivedNs = Math.min(lines.at(-1)?.time ?? 0, endNs - bypassShownNs);
  const settled = periods.findLast(
    ({ fromNs, possible }) =>
      fromNs < arrivedNs && possible.length === 1 && possible.every(({ voters }) => voters.length > 1),
  );
  return Math.min(arrivedNs, settled?.toNs ?? 0);
}
