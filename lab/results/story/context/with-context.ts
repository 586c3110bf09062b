/** Chooses the elections and faults that a story shows around its evidence, within a limit of steps. */
import type { Traces } from '../../../formats/history/trace.ts';
import type { Facts } from '../../../check/facts/facts.ts';
import { causingFaults } from './causing-faults.ts';
import { concurrentFaults, resumptions, transferTo } from './concurrent-faults.ts';
import { decisiveEvents } from './decisive-events.ts';
import {
  disruptionsIn,
  electionsIn,
  type Disruption,
  type Election,
  type StoryEvent,
} from '../story-events.ts';
import type { LocatedViolation } from '../locate-violation.ts';
import * as wording from '../step-text.ts';

/**
 * The maximum number of steps in the explanation of a failure. A longer explanation is too hard to follow.
 */
const stepsMax = 8;
/** Faults and installs of the nodes that are involved may add this many. */
const decisiveMax = 4;
/**
 * A node's election and its violation of the rule `elected-by-quorum` are shown as one step if they are less
 * than this far apart.
 */
const sameMomentNs = 5e7;

/** Adds the elections and faults that led to the `needed` events. */
export function withContext(
  needed: readonly StoryEvent[],
  violation: LocatedViolation | undefined,
  facts: Facts,
  traces: Traces,
): readonly StoryEvent[] {
  const elections = electionsIn(facts, traces);
  const disruptions = disruptionsIn(facts, needed);
  const isOwn = ({ node, term, atNs }: Election): boolean => {
    if (node !== violation?.node || violation.operation !== undefined) return false;
    const { line } = violation.details ?? {};
    if (line?.raft === 'leader') return term === line.term;
    return violation.rule === 'elected-by-quorum' && Math.abs(atNs - (violation.atNs ?? 0)) < sameMomentNs;
  };
  const own = elections.find(isOwn);
  // If the election itself is the violation, drop the violation's step. The election's step is marked
  // instead.
  const events = own === undefined ? needed : needed.filter(({ atNs }) => atNs !== violation?.atNs);
  const isRestart = violation?.details?.line?.raft === 'start';
  // Before each event, the explanation shows how the leader of that time was elected. The exception is a
  // failure that is detected at a node's restart, because the leader is irrelevant to it.
  const led = events.filter(
    ({ atNs, lost }) => lost?.isAtStart !== true && (!isRestart || atNs !== violation.atNs),
  );
  const before = [...led, ...(own ? [own] : [])].toSorted((a, b) => b.atNs - a.atNs);
  const leaders = new Set<Election>();
  for (const { atNs } of before) {
    const leader = elections.findLast((election) => election.atNs <= atNs);
    if (leader !== undefined) leaders.add(leader);
  }
  if (own !== undefined) leaders.delete(own);
  const causes = new Set<StoryEvent>();
  for (const election of [...(own ? [own] : []), ...leaders]) {
    const predecessor = elections.findLast(({ atNs }) => atNs < election.atNs);
    const reason =
      predecessor &&
      (transferTo(election.node, { fromNs: predecessor.atNs, toNs: election.atNs }, facts) ??
        reasonBetween(predecessor, election, disruptions));
    if (reason !== undefined) causes.add(reason);
  }
  // For a liveness failure, include the last time that a fault was healed.
  const endNs = events.find(({ isLast }) => isLast)?.atNs ?? -Infinity;
  const healed = disruptions.findLast((event) => isRepair(event) && event.atNs < endNs);
  const faults = causingFaults(events, violation, disruptions, facts);
  const room = stepsMax - events.length - (own ? 1 : 0);
  const context = [...new Set([...faults, healed, ...leaders, ...causes])]
    .filter((event) => event !== undefined)
    .slice(0, Math.max(0, room));
  const decisive = new Set<StoryEvent>([
    ...faults,
    ...decisiveEvents(needed, disruptions, { ...facts, traces }),
    ...concurrentFaults(needed, violation, disruptions, facts),
  ]);
  const added = [...decisive.difference(new Set(context))]
    .filter(({ atNs }) => atNs !== violation?.atNs)
    .slice(0, decisiveMax);
  const resumed = resumptions(events, new Set([...context, ...added]), disruptions);
  const others = [
    ...new Set([...context, ...added, ...resumed, ...steppedDown(violation, leaders, facts)]),
  ].map((event) => ({
    ...event,
    isDecisive: decisive.has(event),
  }));
  return [...events, ...(own ? [{ ...own, mark: 'violation' as const }] : []), ...others].toSorted(
    (a, b) => a.atNs - b.atNs,
  );
}

/** Shows when a former leader gave up its role, if the violation names it as a follower or a candidate. */
function steppedDown(
  violation: LocatedViolation | undefined,
  leaders: ReadonlySet<Election>,
  { pollsByNode }: Facts,
): StoryEvent[] {
  const { node, role = 'leader', operation } = violation ?? {};
  const election = [...leaders].find((leader) => leader.node === node);
  if (election === undefined || operation === undefined || role === 'leader') return [];
  const poll = pollsByNode
    .get(election.node)
    ?.find(
      ({ askedNs, answeredNs, status }) =>
        askedNs > election.atNs && answeredNs < operation.endNs && status.role !== 'leader',
    );
  return poll === undefined
    ? []
    : [{ atNs: poll.answeredNs, describe: () => wording.status(poll.node, poll.status) }];
}

/**
 * Returns the fault that probably caused the election `next`. Only faults since the previous election count.
 * The last fault that affected the old leader is preferred. If there is none, returns the last fault on any
 * node.
 */
function reasonBetween(
  leader: Election,
  next: Election,
  disruptions: readonly Disruption[],
): Disruption | undefined {
  const between = disruptions.filter(
    (event) => event.atNs > leader.atNs && event.atNs < next.atNs && !isRepair(event),
  );
  return between.findLast(({ nodes }) => nodes.includes(leader.node)) ?? between.at(-1);
}

function isRepair({ change }: Disruption): boolean {
  return change === 'healed' || change === 'started' || change === 'resumed';
}
