/** Labels the failures that follow file damage. Raft assumes stable storage, so they violate none of its rules. */
import type { HistoryEvent } from '../formats/history/history.ts';
import { timesOf } from './diagnosis/can-explain.ts';
import type { Evidence } from './evidence.ts';
import type { Facts } from './facts/facts.ts';
import { seconds } from './format.ts';
import { withEvidence, type PropertyOrSkip } from './property.ts';

type DamageEvent = Extract<HistoryEvent, { f: 'damaged' }>;

export const intolerance = 'The cluster does not tolerate file damage';

/** Returns the damage that the lab had done by the time of the evidence. */
export function damageBefore(evidence: Evidence | undefined, facts: Facts): DamageEvent[] {
  if (facts.damaged.size === 0 || evidence === undefined) return [];
  const failedNs = timesOf(evidence, facts).at(-1) ?? -Infinity;
  return facts.history.filter((event) => event.f === 'damaged').filter(({ time }) => time <= failedNs);
}

export function withDamage(facts: Facts, result: PropertyOrSkip): PropertyOrSkip {
  const labelled = (evidence: Evidence): Evidence => {
    const damage = damageBefore(evidence, facts).map(describeDamage);
    if (damage.length === 0) return evidence;
    const { rule: _rule, summary, ...rest } = evidence;
    return { ...rest, summary: `${summary} ${intolerance}: the lab ${damage.join(', and ')}.` };
  };
  return result.outcome === 'failed' ? withEvidence(result, result.evidence.map(labelled)) : result;
}

function describeDamage({ node, time, value: { how, file, offset } }: DamageEvent): string {
  const what = {
    flip: `flipped a bit in byte ${offset} of ${file}`,
    truncate: `truncated ${file} to ${offset} bytes`,
    wipe: 'removed all files',
  }[how];
  return `${what} on ${node} at ${seconds(time)}`;
}
