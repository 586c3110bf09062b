/**
 * Checks that nodes with the same applied index have the same state hash (Raft §5.4.3, State Machine Safety).
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Status } from '../../../formats/history/history.ts';
import { ruleOfDifferentHashes } from '../../diagnosis/different-hashes.ts';
import type { Facts } from '../../facts/facts.ts';
import { violation, type Check, type Finding } from '../../property.ts';
import { withoutStatusFields } from '../skips.ts';
import { seconds } from '../../format.ts';
import { comparedIndexes, contradictions, type StatusClaim } from './contradictions.ts';

export function differentHashes(facts: Facts): Check {
  const uncompared = facts.polls.some(({ status }) => applied(status) !== undefined)
    ? {
        reason: 'no two nodes reported a hash at the same appliedIndex',
        remedy: 'Run longer, with two nodes or more.',
      }
    : withoutStatusFields('appliedHash with appliedIndex');
  return {
    findings: mismatches(facts),
    ...conclude({ hashes: comparedIndexes(facts.polls, (status) => applied(status)?.index) }, uncompared),
  };
}

function mismatches(facts: Facts): Finding[] {
  const found = contradictions(facts.polls, applied);
  const [first] = found;
  if (first === undefined) return [];
  // Diagnose only the first mismatch, which may have caused the later ones.
  const rule = ruleOfDifferentHashes(facts, first);
  return found.map(([one, other]) =>
    violation({
      summary:
        `Expected equal hashes at equal appliedIndex, but at index ${one.status.appliedIndex} ${one.node} had ${one.status.appliedHash} ` +
        `(at ${seconds(one.answeredNs)}) and ${other.node} had ${other.status.appliedHash} (at ${seconds(other.answeredNs)}): ` +
        `they have not applied the same entries.`,
      rule,
      events: [one.index, other.index],
    }),
  );
}

function applied({ appliedIndex, appliedHash }: Status): StatusClaim | undefined {
  return appliedIndex === undefined || appliedHash === undefined
    ? undefined
    : { index: appliedIndex, content: appliedHash };
}
