/**
 * Checks that all nodes agree on each committed configuration. Once the cluster is idle, voters with the same
 * applied index must also report the same current configuration.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Status } from '../../../formats/history/history.ts';
import type { Facts } from '../../facts/facts.ts';
import { overlapsAny } from '../../facts/overlaps.ts';
import { committedConfiguration, type Poll } from '../../facts/polls.ts';
import { violation, type PropertyFinding } from '../../finding.ts';
import type { Check } from '../../property.ts';
import { notBoundByContract, withoutChange, withoutChanges } from '../skips.ts';
import { listed, seconds } from '../../format.ts';
import { comparedIndexes, contradictions, type StatusClaim } from './contradictions.ts';

export function differentConfigurations(facts: Facts): Check {
  // A store reports no `configIndex`. `listed-configuration.ts` compares its lists.
  if (!facts.guarantees.reportsExactStatus)
    return { findings: [], skipped: withoutChanges(facts) ?? notBoundByContract };
  const uncompared = withoutChange(facts, 'no two nodes reported the same configIndex as committed');
  const configurations = comparedIndexes(facts.polls, (status) => committedConfiguration(status)?.index);
  return { findings: mismatches(facts), ...conclude({ configurations }, uncompared) };
}

function mismatches(facts: Facts): PropertyFinding[] {
  const contradicting = contradictions(facts.polls, committed);
  if (contradicting.length === 0) return mismatchesWhenIdle(facts);
  return contradicting.map(([one, other]) =>
    violation({
      summary: `Expected the configuration at index ${one.status.configIndex} to be the same at every node that reports it as committed, but ${describeConfiguration(one)}, and ${describeConfiguration(other)}.`,
      rule: [one, other].some(isFromSnapshot) ? 'snapshots-are-whole' : 'committed-never-changes',
      events: [one.index, other.index],
      fields: ['commitIndex', 'configIndex', 'voters', 'learners'],
    }),
  );
}

/** Whether the configuration entry is compacted, so that the node's only record of it is its snapshot. */
function isFromSnapshot({ status }: Poll): boolean {
  return (status.snapshotIndex ?? 0) >= (status.configIndex ?? 0);
}

function committed(status: Status): StatusClaim | undefined {
  const configuration = committedConfiguration(status);
  return configuration && { index: configuration.index, content: nameOf(status) };
}

function mismatchesWhenIdle(facts: Facts): PropertyFinding[] {
  // If the outcome of a change is unknown, the nodes may legitimately disagree about it.
  if (facts.finalConfigurations.length > 1) return [];
  const quiet = idlePolls(facts);
  const lastPolls = facts.finalVoters
    .flatMap((voter) => quiet.findLast(({ node }) => node === voter) ?? [])
    .filter(({ status }) => status.configIndex !== undefined && status.appliedIndex !== undefined);
  const [first, ...others] = lastPolls;
  if (first === undefined) return [];
  return others
    .filter(
      ({ status }) =>
        status.appliedIndex === first.status.appliedIndex && nameOf(status) !== nameOf(first.status),
    )
    .map((other) =>
      violation({
        summary: `Expected voters that have applied the same ${first.status.appliedIndex} entries to report the same configuration, but ${describeConfiguration(first)}, and ${describeConfiguration(other)}.`,
        events: [first.index, other.index].toSorted((a, b) => a - b),
        fields: ['appliedIndex', 'configIndex', 'voters', 'learners'],
      }),
    );
}

function nameOf({ voters = [], learners = [], configIndex }: Poll['status']): string {
  return `${voters.toSorted().join('+')}/${learners.toSorted().join('+')}@${configIndex ?? ''}`;
}

function describeConfiguration({ node, answeredNs, status }: Poll): string {
  const { voters = [], learners = [], configIndex } = status;
  return `${node} reported at ${seconds(answeredNs)}: voters ${listed(voters)}, learners ${listed(learners)}, at index ${configIndex ?? 'unknown'}`;
}

/**
 * Returns the status polls of the idle cluster: all faults were healed, no client operation was open, and no
 * node was isolated.
 */
function idlePolls({ polls, phases, operations, periods }: Facts): Poll[] {
  const healedNs = phases.get('recover')?.fromNs;
  if (healedNs === undefined) return [];
  const untilNs = phases.get('stop')?.fromNs ?? Infinity;
  const isBusy = overlapsAny([
    ...operations
      .filter(({ endNs }) => endNs > healedNs)
      .map(({ startNs, endNs }) => ({ fromNs: startNs, toNs: endNs })),
    ...periods.filter(({ cutOff }) => cutOff.size > 0),
  ]);
  return polls
    .filter(({ askedNs, answeredNs }) => askedNs >= healedNs && answeredNs <= untilNs)
    .filter((poll) => !isBusy({ fromNs: poll.askedNs, toNs: poll.answeredNs }));
}
