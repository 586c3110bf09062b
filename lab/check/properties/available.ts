/** Checks that a connected majority serves requests while the faults go on elsewhere. */
import { conclude } from '../../support/check-outcome.ts';
import { servingIntervals, type ServingInterval } from '../facts/majorities.ts';
import { checksFor, stallsOf } from '../progress/stalls.ts';
import { allOf, notApplicable, property, type Check } from '../property.ts';
import { firstIndex } from '../../support/first-index.ts';
import { voterSetUnknown } from './skips.ts';
import type { Facts } from '../facts/facts.ts';
import { nsPerMs, seconds } from '../format.ts';
import { suspicionMsOf } from '../progress/limits.ts';

/** Allows for the last fault or membership change to be confirmed as over. */
const quietMarginMs = 1_000;

export const available = property('available', 'liveness', (facts) => {
  if (facts.plan.othersChangeVoters === true) return notApplicable(voterSetUnknown);
  const intervals = watchedIntervals(facts);
  const time = seconds(suspicionMsOf(facts.plan) * nsPerMs);
  const unserved = {
    reason: `no healthy majority was seen to serve requests for longer than ${time}, the time allowed for an election`,
    remedy: 'Run longer (test --time), or leave enough time for an election between two faults of the plan.',
  };
  const requested = checksFor(facts, 'available').filter(
    ({ demand, outcome }) => demand.isRequested === true && outcome === 'met',
  );
  const reads = [...requested, ...intervals.filter((interval) => endsInService(facts, interval, true))];
  const writes = [...requested, ...intervals.filter((interval) => endsInService(facts, interval, false))];
  const checkOf = (unit: string, { length }: readonly unknown[]): Check => ({
    findings: [],
    ...conclude({ [unit]: length }, unserved),
  });
  const { size } = new Set([...reads, ...writes]);
  return {
    ...allOf(
      { reads: checkOf('read intervals', reads), writes: checkOf('write intervals', writes) },
      unserved,
    ),
    findings: stallsOf(facts, 'available'),
    skipCause: intervals.length === 0 ? 'not-applicable' : 'no-evidence',
    holds: `A healthy majority served requests in ${size === 1 ? 'one interval' : `${size} intervals`}${requested.length > 0 ? '' : ` longer than ${time}`}.`,
  };
});

/** Returns how long a run in progress must continue without faults for this check to examine anything. */
export function quietMsNeeded(facts: Facts): number {
  return watchedIntervals(facts).length > 0 ? 0 : suspicionMsOf(facts.plan) + quietMarginMs;
}

/** Returns the intervals that were long enough for the runner to notice an outage. */
function watchedIntervals(facts: Facts): ServingInterval[] {
  return servingIntervals(facts).filter(
    ({ fromNs, toNs }) => toNs - fromNs > suspicionMsOf(facts.plan) * nsPerMs,
  );
}

function endsInService(
  { operations, plan }: Facts,
  { nodes, toNs }: ServingInterval,
  isRead: boolean,
): boolean {
  const startedAt = (timeNs: number): number => firstIndex(operations, ({ startNs }) => startNs >= timeNs);
  return operations
    .slice(startedAt(toNs - suspicionMsOf(plan) * nsPerMs), startedAt(toNs))
    .some(
      ({ f, completion, endNs }) =>
        (f === 'read') === isRead &&
        completion?.type === 'ok' &&
        nodes.includes(completion.node) &&
        endNs <= toNs,
    );
}
