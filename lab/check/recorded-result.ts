/** Applies the results that were recorded with a run, and that its history cannot give again. */
import { isFailure } from './check-result.ts';
import type { Facts } from './facts/facts.ts';
import type { PropertyFinding } from './finding.ts';
import { property, type PropertyOrSkip } from './property.ts';

/** A recorded result replaces the computed one, unless that reports a doubt or a failure about safety. */
export function orRecorded(computed: PropertyOrSkip, facts: Facts): PropertyOrSkip {
  const recorded = facts.recordedResults?.find(({ name }) => name === computed.name);
  const isOpen = computed.outcome === 'failed' || computed.outcome === 'inconclusive';
  if (recorded === undefined || (isOpen && computed.concern === 'safety')) return computed;
  if (recorded.outcome === 'skipped') return computed.outcome === 'passed' ? computed : recorded;
  const { name, concern = 'liveness', evidence = [] } = recorded;
  if (recorded.outcome === 'passed')
    return computed.outcome === 'passed' ? computed : { ...recorded, concern, evidence };
  // The user may have accepted the failure since.
  const verdict = isFailure(recorded) ? 'fail' : 'undecided';
  const [first, ...others] = evidence.map((each): PropertyFinding => ({ verdict, concern, evidence: each }));
  return first === undefined ? computed : property(name, concern, () => [first, ...others])(facts);
}
