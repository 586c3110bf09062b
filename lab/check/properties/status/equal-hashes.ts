/**
 * Checks that nodes with the same applied index have the same state hash (Raft §5.4.3, State Machine Safety).
 */
import { conclude, type Skip } from '../../../support/check-outcome.ts';
import { ruleOfDifferentHashes } from '../../diagnosis/different-hashes.ts';
import type { Facts } from '../../facts/facts.ts';
import { violation, type PropertyFinding } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { withoutStatusFields } from '../skips.ts';
import { seconds } from '../../format.ts';
import { comparedIndexes, contradictions, type NodeReport, type StatusClaim } from './contradictions.ts';
import type { RaftRuleName } from '../../rules/rules.ts';

export function differentHashes(facts: Facts): Check {
  const uncompared = facts.polls.some(({ status }) => applied(status) !== undefined)
    ? {
        reason: 'no two nodes reported a hash at the same appliedIndex',
        remedy: 'Run longer (test --time), with two nodes or more.',
      }
    : withoutHashes(facts);
  return {
    findings: mismatches(facts.polls, (pair) => ruleOfDifferentHashes(facts, pair)),
    ...conclude({ hashes: comparedIndexes(facts.polls, (status) => applied(status)?.index) }, uncompared),
  };
}

/** An adapter has a digest in place of the hash in the status. */
function withoutHashes({ hasAdapter, history }: Facts): Skip {
  if (hasAdapter !== true) return withoutStatusFields('appliedHash with appliedIndex');
  return {
    reason: "the store's status has no hash of its state",
    remedy: history.some(({ f }) => f === 'digest')
      ? "The lab uses the adapter's digest instead."
      : 'If the adapter has a digest, the lab compares the states at the end of a run (docs/reference/damage.md).',
  };
}

/** Compares the digests of an adapter. Returns undefined if the run requested none. */
export function differentDigests({ history, finalVoters, damaged }: Facts): Check | undefined {
  const digests = history
    .filter((event) => event.f === 'digest')
    .map(({ index, node, time, value }) => ({ index, node, answeredNs: time, status: value }));
  if (digests.length === 0) return undefined;
  const required = finalVoters.filter((voter) => !damaged.has(voter));
  const complete = [...Map.groupBy(digests, ({ status }) => status.appliedIndex).values()].filter((same) =>
    required.every((voter) => same.some(({ node }) => node === voter)),
  );
  const failed = digests.findLast(({ status }) => status.error !== undefined);
  const uncompared = {
    reason: `the voters returned no digests of one appliedIndex${failed ? ` (${failed.node}: ${failed.status.error})` : ''}`,
    remedy: "Check the adapter's digest (docs/reference/damage.md), and run with two nodes or more.",
  };
  return {
    findings: mismatches(digests, () => 'equal-applied-hash'),
    ...conclude({ digests: comparedIndexes(complete.flat(), (status) => status.appliedIndex) }, uncompared),
  };
}

function mismatches<P extends NodeReport>(
  reports: readonly P[],
  ruleOf: (pair: readonly [P, P]) => RaftRuleName,
): PropertyFinding[] {
  const found = contradictions(reports, applied);
  const [first] = found;
  if (first === undefined) return [];
  // Diagnose only the first mismatch, which may have caused the later ones.
  const rule = ruleOf(first);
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

function applied({ appliedIndex, appliedHash }: NodeReport['status']): StatusClaim | undefined {
  return appliedIndex === undefined || appliedHash === undefined
    ? undefined
    : { index: appliedIndex, content: appliedHash };
}
