/**
 * A configuration that is committed is the same at every node, at any time. Once the cluster is quiet, voters
 * that have applied equally far also know the same one to be in force.
 */
import { conclude } from '../../../support/check-outcome.ts';
import type { Status } from '../../../formats/history/history.ts';
import type { Facts } from '../../facts/facts.ts';
import type { Span } from '../../facts/periods.ts';
import { committedConfiguration, type Poll } from '../../facts/polls.ts';
import { violation, type Check, type Finding } from '../../property.ts';
import { withoutChange } from '../skips.ts';
import { listed, seconds } from '../../words.ts';
import { comparedPlaces, contradictions, type StatusClaim } from './contradictions.ts';

export function differentConfigurations(facts: Facts): Check {
  const uncompared = withoutChange(facts, 'no two nodes reported the same configIndex as committed');
  const configurations = comparedPlaces(facts.polls, committed);
  return { findings: mismatches(facts), ...conclude({ configurations }, uncompared) };
}

function mismatches(facts: Facts): Finding[] {
  const contradicting = contradictions(facts.polls, committed);
  if (contradicting.length === 0) return differentAtQuiet(facts);
  return contradicting.map(([one, other]) =>
    violation({
      summary: `Expected the configuration at index ${one.status.configIndex} to be the same at every node that calls it committed, but ${inWords(one)}, and ${inWords(other)}.`,
      rule: [one, other].some(isFromSnapshot) ? 'snapshots-are-whole' : 'committed-never-changes',
      events: [one.index, other.index],
    }),
  );
}

/** Whether the node has only a snapshot left that could tell it of its configuration. */
function isFromSnapshot({ status }: Poll): boolean {
  return (status.snapshotIndex ?? 0) >= (status.configIndex ?? 0);
}

function committed(status: Status): StatusClaim | undefined {
  const configuration = committedConfiguration(status);
  return configuration && { index: configuration.index, content: nameOf(status) };
}

function differentAtQuiet(facts: Facts): Finding[] {
  // While a change may still come about, no node can be asked to know of it.
  if (facts.finalConfigurations.length > 1) return [];
  const quiet = quietPolls(facts);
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
        summary: `Expected voters that have applied the same ${first.status.appliedIndex} entries to know the same configuration, but ${inWords(first)}, and ${inWords(other)}.`,
        events: [first.index, other.index].toSorted((a, b) => a - b),
      }),
    );
}

function nameOf({ voters = [], learners = [], configIndex }: Poll['status']): string {
  return `${voters.toSorted().join('+')}/${learners.toSorted().join('+')}@${configIndex ?? ''}`;
}

function inWords({ node, answeredNs, status }: Poll): string {
  const { voters = [], learners = [], configIndex } = status;
  return `${node} said at ${seconds(answeredNs)}: voters ${listed(voters)}, learners ${listed(learners)}, at index ${configIndex ?? 'unknown'}`;
}

/** Answers after healing, given while no client had an operation open and no node was cut off. */
function quietPolls({ polls, phases, operations, periods }: Facts): Poll[] {
  const healedNs = phases.get('recover')?.fromNs;
  if (healedNs === undefined) return [];
  const untilNs = phases.get('stop')?.fromNs ?? Infinity;
  const busy: Span[] = [
    ...operations
      .filter(({ endNs }) => endNs > healedNs)
      .map(({ startNs, endNs }) => ({ fromNs: startNs, toNs: endNs })),
    ...periods.filter(({ isCutOff }) => isCutOff),
  ];
  return polls
    .filter(({ askedNs, answeredNs }) => askedNs >= healedNs && answeredNs <= untilNs)
    .filter((poll) => !busy.some(({ fromNs, toNs }) => fromNs <= poll.answeredNs && toNs >= poll.askedNs));
}
