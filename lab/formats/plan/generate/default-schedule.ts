/** The schedule of a default run: chosen rounds and combinations in a fixed order, and random faults in the time left. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import {
  changeWithoutNewMajority,
  shiftingMajorities,
  unflushedEntries,
  unflushedSnapshots,
  unreachableNewNode,
} from './combinations.ts';
import type { FaultTemplate } from './fault-template.ts';
import { faultTemplates, lastChange, longCutMs, longIsolation, removedLeader } from './fault-templates.ts';
import {
  concurrentCandidates,
  electionsOnStalledDisks,
  reelectedLeader,
  restartedVoter,
  singleVoter,
  votesOfSeveralTerms,
} from './rounds/elections.ts';
import {
  changeBeforeCommit,
  inheritedChange,
  outgoingVotersAhead,
  snapshotAfterChange,
  splitEnteringJoint,
  splitWhileJoint,
} from './rounds/membership.ts';
import {
  duplicates,
  failingDisks,
  lateRequests,
  leaderLosesPower,
  readBeforeCommit,
} from './rounds/replication.ts';
import { templateOf, type Round } from './rounds/round.ts';
import * as scenarios from './rounds/scenarios.ts';
import {
  oneOfEachKind,
  scheduleTemplates,
  slowedBy,
  startingAt,
  type ScheduledTemplate,
  type ScheduleOptions,
} from './schedule-templates.ts';

/** A shorter plan has only random faults, and needs its time to have every kind. */
export const durationMsMin = 45_000;
/** If there is no time for all of the fixed order, its beginning gets this share of the run. */
const openingShare = 1 / 4;
const gapMs = 200;
/** Real rounds take longer than their estimates, so this much of a plan stays empty. */
const reserveMs = 9_000;

/** The quiet phase that follows waits for the change, so it needs no time of its own. */
const briefLastChange: FaultTemplate = {
  ...lastChange,
  beginsWithinMs: 0,
  generate: (random) => lastChange.generate(random).map((step) => ({ ...step, forMs: gapMs })),
};

/**
 * Whatever finds the most bugs per second comes first. Membership changes come last, because after one, the checks
 * of the messages must accept a majority of any configuration so far.
 */
function fixedOrder(nodes: number, random: Random): FaultTemplate[] {
  const order: (Round | FaultTemplate)[] = [
    scenarios.isolatedLeader,
    duplicates,
    scenarios.minorityWrite,
    singleVoter,
    restartedVoter,
    leaderLosesPower(nodes),
    scenarios.restartAll,
    scenarios.partitionDuringSnapshotInstall,
    reelectedLeader,
    unflushedEntries,
    scenarios.staggeredKills(nodes),
    shiftingMajorities,
    votesOfSeveralTerms(nodes),
    electionsOnStalledDisks,
    readBeforeCommit,
    concurrentCandidates,
    lateRequests,
    scenarios.asymmetricPartition,
    duplicates,
    scenarios.bridge,
    failingDisks(random.pick(['full', 'read-only'])),
    changeBeforeCommit(nodes),
    scenarios.partitionDuringMembershipChange(nodes),
    snapshotAfterChange,
    splitWhileJoint,
    splitEnteringJoint,
    changeWithoutNewMajority,
    unreachableNewNode,
    removedLeader,
    unflushedSnapshots,
    inheritedChange,
  ];
  return order.map((each) => ('steps' in each ? templateOf(each) : each));
}

export function defaultSchedule(options: ScheduleOptions, nodes: number): ScheduledTemplate[] {
  const { seed, durationMs, isApplicable, slowdown } = options;
  if (durationMs < durationMsMin || nodes < 3) return scheduleTemplates(options);
  const random = seededRandom(forkSeed(seed, 'default'));
  const inOrder = (templates: readonly FaultTemplate[]): ScheduledTemplate[] => {
    const placed: ScheduledTemplate[] = [];
    for (const template of templates.filter(isApplicable).map(slowedBy(slowdown)))
      placed.push(startingAt(endOf(placed), template, random));
    return placed;
  };
  const fixed = fixedOrder(nodes, random).filter(isApplicable);
  const ofMissingKinds = faultTemplates.filter(
    (single) =>
      single.combination === undefined &&
      isApplicable(single) &&
      !fixed.some(({ kinds }) => kinds.includes(single.kinds[0])),
  );
  const opening = inOrder([...fixed, ...oneOfEachKind(ofMissingKinds, seed)]);
  const longCut = [templateOf(outgoingVotersAhead(longCutMs)), longIsolation]
    .filter(isApplicable)
    .slice(0, 1);
  const ending = inOrder([...longCut, briefLastChange]);
  const endingMs = durationMs - endOf(ending);
  if (endOf(opening) > endingMs) {
    const first = opening.filter(({ toMs }) => toMs <= openingShare * durationMs);
    return [...first, ...scheduleTemplates({ ...options, fromMs: endOf(first) })];
  }
  return [
    ...opening,
    ...scheduleTemplates({
      ...options,
      fromMs: endOf(opening),
      durationMs: endingMs - reserveMs,
      hasEnding: false,
    }),
    ...ending.map(({ template, steps }) => startingAt(endingMs, template, random, steps)),
  ];
}

function endOf(placed: readonly ScheduledTemplate[]): number {
  return (placed.at(-1)?.toMs ?? 0) + gapMs;
}
