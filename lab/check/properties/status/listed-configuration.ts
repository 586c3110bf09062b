/** Checks the member lists of a store with an adapter, which have no log index. */
import { isSameMembership } from '../../../formats/history/configurations.ts';
import { conclude } from '../../../support/check-outcome.ts';
import type { Facts } from '../../facts/facts.ts';
import { mergePeriods } from '../../facts/periods.ts';
import type { Poll } from '../../facts/polls.ts';
import { violation } from '../../finding.ts';
import { listed, seconds } from '../../format.ts';
import type { Check } from '../../property.ts';
import { withoutChange } from '../skips.ts';

/** A store need not update its list and its applied index at one instant. */
const mismatchNsMin = 1e9;

const appliedIn = ({ status }: Poll): number => status.appliedIndex ?? -1;

/** Finds the voters that have applied entries beyond a change, and never list its result. */
export function outdatedLists(facts: Facts): Check {
  const spans = mergePeriods(
    facts.periods,
    ({ possible }) => (possible.length === 1 ? possible[0] : undefined),
    isSameMembership,
  );
  let lists = 0;
  const findings = spans.slice(1).flatMap(({ voters, fromNs, toNs }) => {
    const agrees = ({ status }: Poll): boolean => status.voters?.toSorted().join() === voters.join();
    const polls = facts.polls.filter(
      ({ node, askedNs, answeredNs, status }) =>
        askedNs >= fromNs && answeredNs <= toNs && voters.includes(node) && (status.voters ?? []).length > 0,
    );
    const ofLeaders = polls.filter(
      (poll) => poll.status.role === 'leader' && appliedIn(poll) >= 0 && agrees(poll),
    );
    const [since, until] = [ofLeaders[0], ofLeaders.at(-1)];
    if (since === undefined || until === undefined) return [];
    const between = polls.filter(
      (poll) => appliedIn(poll) > appliedIn(since) && appliedIn(poll) <= appliedIn(until),
    );
    lists += between.length;
    return [...Map.groupBy(between, ({ node }) => node)].flatMap(([node, own]) => {
      const last = own.at(-1);
      const first = own.slice(own.findLastIndex(agrees) + 1).find(({ life }) => life === last?.life);
      if (first === undefined || last === undefined) return [];
      if (last.askedNs - first.answeredNs < mismatchNsMin || appliedIn(last) <= appliedIn(first)) return [];
      return violation({
        summary: `Expected ${node} to list the voters ${listed(voters)}, as the leaders did from index ${appliedIn(since)} to ${appliedIn(until)}. From ${seconds(first.answeredNs)} to ${seconds(last.answeredNs)} it applied the entries from ${appliedIn(first)} to ${appliedIn(last)}, but listed ${listed(last.status.voters ?? [])}.`,
        events: [since.index, first.index, last.index].toSorted((a, b) => a - b),
        fields: ['appliedIndex', 'voters'],
      });
    });
  });
  const remedy = 'That needs a member list, and appliedIndex in the status.';
  return {
    findings,
    ...conclude({ lists }, withoutChange(facts, 'no node listed its members after a change', remedy)),
  };
}
