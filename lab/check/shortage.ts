/** Keeps a shortage of the machine from counting against the nodes. It excuses no safety violation. */
import type { Facts } from './facts/facts.ts';
import { excused, withEvidence, type PropertyOrSkip } from './property.ts';

/** Makes liveness failures inconclusive, and names the limit first in whatever else has not passed. */
export function withShortage(
  { history }: Pick<Facts, 'history'>,
  results: readonly PropertyOrSkip[],
): readonly PropertyOrSkip[] {
  const shortage = history.find((event) => event.f === 'shortage');
  if (shortage === undefined) return results;
  const { message } = shortage.value;
  const excuse = { summary: message, events: [shortage.index], overloaded: true } as const;
  return results.map((result) => {
    if (result.outcome === 'skipped' || result.outcome === 'passed') return result;
    const { outcome, concern, evidence } = result;
    if ((outcome === 'failed' && concern === 'safety') || evidence[0]?.summary.includes(message) === true)
      return result;
    return concern === 'liveness' ? excused(result, excuse) : withEvidence(result, [excuse, ...evidence]);
  });
}
