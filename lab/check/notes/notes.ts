/**
 * Collects the warnings that a report shows about a run, even if it passed. They never change the verdict.
 */
import { lagWithin } from '../../formats/history/delays.ts';
import type { Facts } from '../facts/facts.ts';
import { stallsIn } from '../stalled-nodes.ts';
import { listed, nsPerMs, seconds } from '../format.ts';
import { adviceOf } from '../progress/stalls.ts';
import { adviceOnHalves } from '../properties/quorum.ts';
import { applyOrder } from './apply-order.ts';
import { lowThroughput } from './low-throughput.ts';
import { omittedData } from './omitted-data.ts';
import { powerEstimate } from './power-estimate.ts';
import { servingIntervals } from '../facts/majorities.ts';
import { hasWritten } from '../../formats/history/operations.ts';

export function notesOn(facts: Facts): string[] {
  return [
    applyOrder,
    stalledNode,
    faultyClient,
    partialPartition,
    adviceOnHalves,
    lowThroughput,
    slowRecovery,
    spuriousElections,
    omittedData,
    powerEstimate,
  ]
    .map((note) => note(facts))
    .filter((note) => note !== undefined);
}

/** Reports where a stalled node was blocked, since a deadlock may explain an inconclusive run. */
function stalledNode(facts: Facts): string | undefined {
  const [first] = stallsIn(facts);
  if (first === undefined) return undefined;
  const { node, fromNs, waits } = first;
  return `${node} stalled at ${seconds(fromNs)}, although no fault was blocking it. It was waiting at: ${waits.join(', ')}.`;
}

function partialPartition(facts: Facts): string | undefined {
  return adviceOf(facts)[0]?.summary;
}

function faultyClient({ history }: Facts): string | undefined {
  return history.find((event) => event.f === 'client-stall')?.value.message;
}

/** Warns if a store with an adapter needed longer than the plan assumes. Most faults then end too early. */
function slowRecovery(facts: Facts): string | undefined {
  const { plan, operations, progressWithinMs } = facts;
  if (progressWithinMs === undefined) return undefined;
  const writes = operations.filter(({ completion }) => hasWritten(completion));
  const longestNs = servingIntervals(facts).reduce((longest, { fromNs, toNs }) => {
    const endNs = writes.find(({ startNs }) => startNs >= fromNs)?.endNs ?? Infinity;
    return endNs <= toNs ? Math.max(longest, endNs - fromNs) : longest;
  }, 0);
  if (longestNs <= settledAfterTimeouts * plan.electionMs[1] * nsPerMs) return undefined;
  return `Slow recovery: a healthy majority needed up to ${seconds(longestNs)} to accept a write, but the faults are timed for elections of ${plan.electionMs[1]} ms. If the store's election timeout is longer, declare it in the adapter; the run then finds more bugs.`;
}

/**
 * An election is attributed to a fault if it occurs within this many election timeouts after the fault was
 * healed.
 */
const settledAfterTimeouts = 5;
/** The number of unexplained elections that triggers the warning. A single one may be due to machine load. */
const electionsMin = 2;

/**
 * Warns about elections that no fault explains. They suggest late heartbeats, or an election timeout that is
 * too short.
 */
function spuriousElections(facts: Facts): string | undefined {
  const { electionMs, heartbeatMs } = facts.plan;
  const graceNs = settledAfterTimeouts * electionMs[1] * nsPerMs;
  const leaderPolls = facts.polls.filter(({ status }) => status.role === 'leader');
  const elected: number[] = [];
  for (const { fromNs, toNs } of facts.settled) {
    const within = leaderPolls.filter(
      ({ askedNs, answeredNs }) => askedNs >= fromNs + graceNs && answeredNs <= toNs,
    );
    let previous = within[0];
    for (const poll of within) {
      if (previous === undefined || poll.status.term <= previous.status.term) continue;
      // If the lab's own process stalled, the nodes probably did too, which explains the election.
      const meanwhile = { fromNs: previous.answeredNs - graceNs, toNs: poll.answeredNs };
      if (lagWithin(facts, meanwhile) === undefined) elected.push(poll.answeredNs);
      previous = poll;
    }
  }
  if (elected.length < electionsMin) return undefined;
  const firstTimes = elected.slice(0, 3).map(seconds);
  const times = elected.length > firstTimes.length ? [...firstTimes, 'later'] : firstTimes;
  return `Elections without a fault: the leader changed ${elected.length} times while no fault was active (at ${listed(times)}). Check that the leader sends a heartbeat every ${heartbeatMs} ms, and that followers wait ${electionMs.join(' to ')} ms before they start an election.`;
}
