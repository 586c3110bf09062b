/** Nodes that have applied equally far have applied the same (Raft §5.4.3, State Machine Safety). */
import type { Status } from '../../history/history.ts';
import { ruleOfDifferentHashes } from '../cause/different-hashes.ts';
import type { Facts } from '../facts/facts.ts';
import { violation, type Finding } from '../property.ts';
import { seconds } from '../words.ts';
import { contradictions, type StatusClaim } from './contradictions.ts';

export function differentHashes(facts: Facts): Finding[] {
  const found = contradictions(facts.polls, applied);
  const [first] = found;
  if (first === undefined) return [];
  // Later differences may follow from the first.
  const rule = ruleOfDifferentHashes(facts, first);
  return found.map(([one, other]) =>
    violation({
      summary:
        `Expected equal hashes at equal appliedIndex, but having applied ${one.status.appliedIndex} entries ${one.node} had ${one.status.appliedHash} ` +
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

/** How much there was to compare, since a comparison of nothing never fails. */
export function comparedHashes({ polls }: Facts): string {
  const withApplied = polls.filter(({ status }) => applied(status) !== undefined);
  const compared = [...Map.groupBy(withApplied, ({ status }) => status.appliedIndex).values()].filter(
    (same) => same.some(({ node }) => node !== same[0]?.node),
  ).length;
  return compared > 0
    ? `Applied hashes agreed at each appliedIndex that several nodes told, ${compared} in all.`
    : 'No two nodes told their applied hash at the same appliedIndex, so none were compared.';
}
