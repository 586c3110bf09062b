/** Applies the results that were recorded with a run, and that its history cannot give again. */
import { conclude } from '../support/check-outcome.ts';
import type { Facts } from './facts/facts.ts';
import { property, type PropertyOrSkip } from './property.ts';

/** A recorded result replaces the computed one, unless that reports a doubt or a failure about safety. */
export function orRecorded(computed: PropertyOrSkip, facts: Facts): PropertyOrSkip {
  const recorded = facts.recordedResults?.find(({ name }) => name === computed.name);
  const isOpen = computed.outcome === 'failed' || computed.outcome === 'inconclusive';
  if (recorded === undefined || (isOpen && computed.concern === 'safety')) return computed;
  const { name, verdict, concern, evidence, examined = { 'recorded results': 1 } } = recorded;
  if (verdict === 'pass') {
    const outcome = conclude(examined, {
      reason: 'the recorded pass examined nothing',
      remedy: 'Run again.',
    });
    const holds = evidence[0] && { holds: evidence[0].summary, events: evidence[0].events };
    return computed.outcome === 'passed'
      ? computed
      : property(name, concern, () => ({ ...outcome, ...holds }))(facts);
  }
  const [first, ...others] = evidence.map((each) => ({ verdict, concern, evidence: each }));
  return first === undefined ? computed : property(name, concern, () => [first, ...others])(facts);
}
