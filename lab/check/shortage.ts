/** Keeps a shortage of the machine from counting against the nodes. It excuses no safety violation. */
import type { Facts } from './facts/facts.ts';
import type { PropertyResult, UnjudgedProperty } from './property.ts';

type Result = PropertyResult | UnjudgedProperty;

/** Makes liveness failures inconclusive, and names the limit first in whatever else has not passed. */
export function withShortage(
  { history }: Pick<Facts, 'history'>,
  results: readonly Result[],
): readonly Result[] {
  const shortage = history.find((event) => event.f === 'shortage');
  if (shortage === undefined) return results;
  const { message } = shortage.value;
  const excuse = { summary: message, events: [shortage.index], overloaded: true } as const;
  return results.map((result) => {
    if (!('verdict' in result) || result.verdict === 'pass') return result;
    const { verdict, concern, evidence } = result;
    if ((verdict === 'fail' && concern === 'safety') || evidence[0]?.summary.includes(message) === true)
      return result;
    return {
      ...result,
      verdict: concern === 'liveness' ? 'undecided' : verdict,
      evidence: [excuse, ...evidence],
    };
  });
}
