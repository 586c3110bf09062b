/** Selects the faults that led directly to a failure, as opposed to those that only changed the leader. */
import { nodeOf } from '../../../check/describe-operation.ts';
import type { Facts } from '../../../check/facts/facts.ts';
import { raftRules } from '../../../check/rules/rules.ts';
import { isServedWithoutQuorum } from '../../../check/properties/quorum.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import type { LocatedViolation } from '../locate-violation.ts';
import { diskFaultsIn, isCrash, type Disruption, type StoryEvent } from '../story-events.ts';

/** A node may report that it is ready before it reads its files. An exit this soon is part of its restart. */
const restartNs = 5e9;

/**
 * Returns the most important fault first.
 * @param events the steps that show the failure
 */
export function causingFaults(
  events: readonly StoryEvent[],
  violation: LocatedViolation | undefined,
  disruptions: readonly Disruption[],
  facts: Facts,
): Disruption[] {
  const crashes = disruptions.filter(isCrash);
  const crash =
    crashBeforeViolation(violation, crashes) ??
    crashBeforeExit(events, crashes, facts) ??
    largestCrashAmid(events, crashes, facts);
  // A disk fault explains what a node lost when it crashed, or had not stored when it violated a rule.
  const diskFault = diskFaultsIn(facts).findLast(({ nodes, atNs, untilNs }) => {
    const affects = (node: NodeId | undefined, timeNs = -Infinity): boolean =>
      node !== undefined && nodes.includes(node) && atNs <= timeNs && timeNs <= untilNs;
    return (
      affects(violation?.node, violation?.atNs) ||
      events.some((event) => affects(event.lost?.node, event.atNs)) ||
      crash?.nodes.some((node) => affects(node, crash.atNs))
    );
  });
  const stall = events.find(({ isLast }) => isLast);
  const partition = stall
    ? partitionAt(stall.atNs, disruptions)
    : partitionDuring(violation, disruptions, facts);
  return [crash, diskFault, partition].filter((fault) => fault !== undefined);
}

function losesWrites({ change }: Disruption): boolean {
  return change === 'lost-power' || change === 'killed-with-failed-disk';
}

function lastCrashOf(node: NodeId, atNs: number, crashes: readonly Disruption[]): Disruption | undefined {
  return crashes.findLast((crash) => crash.atNs < atNs && crash.nodes.includes(node));
}

function crashBeforeViolation(
  violation: LocatedViolation | undefined,
  crashes: readonly Disruption[],
): Disruption | undefined {
  if (violation?.node === undefined || violation.atNs === undefined) return undefined;
  return followsRestart(violation) ? lastCrashOf(violation.node, violation.atNs, crashes) : undefined;
}

export function followsRestart({ details, rule }: LocatedViolation): boolean {
  return details?.line?.raft === 'start' || raftRules[rule].needsRestart === true;
}

/** Returns the crash from which a node did not recover. Lost writes can make it exit at any later time. */
function crashBeforeExit(
  events: readonly StoryEvent[],
  crashes: readonly Disruption[],
  { lives }: Facts,
): Disruption | undefined {
  const { lost, atNs = 0 } = events.find((event) => event.lost !== undefined) ?? {};
  if (lost === undefined) return undefined;
  const injected = crashes.filter(({ change }) => change !== 'ended');
  const crash = lastCrashOf(lost.node, atNs, injected);
  if (crash === undefined || lost.isAtStart || losesWrites(crash)) return crash;
  const upNs = lives.get(lost.node)?.findLast(({ fromNs }) => fromNs <= atNs)?.fromNs ?? 0;
  return atNs - upNs < restartNs ? crash : undefined;
}

/**
 * Returns the crash of the most nodes between the first and the last event, preferably one that lost writes. A
 * liveness failure begins after the last successful operation. A plain kill counts only if it hit a majority.
 */
function largestCrashAmid(
  events: readonly StoryEvent[],
  crashes: readonly Disruption[],
  { operations, plan, lives }: Facts,
): Disruption | undefined {
  const times = events.map(({ atNs }) => atNs);
  const toNs = Math.max(...times);
  const lastServed = events.some(({ isLast }) => isLast)
    ? operations.findLast(({ outcome, endNs }) => outcome === 'ok' && endNs < toNs)
    : undefined;
  const requests = events.flatMap(({ operation }) => operation ?? []);
  const fromNs = Math.min(
    ...times,
    ...requests.map(({ startNs }) => startNs),
    lastServed?.startNs ?? Infinity,
  );
  // A crash is recorded before it takes effect, so its nodes can still acknowledge a request.
  const wasUnderWay = ({ atNs, nodes }: Disruption): boolean =>
    requests.some(
      (request) =>
        request.outcome === 'ok' &&
        nodes.includes(nodeOf(request)) &&
        lives.get(nodeOf(request))?.some((life) => life.fromNs > atNs && life.fromNs <= request.endNs) ===
          false,
    );
  const amid = crashes
    .filter((crash) => crash.atNs < toNs && (crash.atNs > fromNs || wasUnderWay(crash)))
    .toSorted((a, b) => a.nodes.length - b.nodes.length);
  return amid.findLast(losesWrites) ?? amid.findLast(({ nodes }) => 2 * nodes.length > plan.voters.length);
}

/** Returns the partition that kept a node from the majority while it served the violating operation. */
function partitionDuring(
  violation: LocatedViolation | undefined,
  disruptions: readonly Disruption[],
  facts: Facts,
): Disruption | undefined {
  const { operation } = violation ?? {};
  if (operation === undefined || !isServedWithoutQuorum(facts, operation)) return undefined;
  const last = partitionAt(operation.startNs, disruptions);
  return last?.nodes.includes(nodeOf(operation)) === true ? last : undefined;
}

function partitionAt(timeNs: number, disruptions: readonly Disruption[]): Disruption | undefined {
  const last = disruptions.findLast(
    ({ change, atNs }) => (change === 'cut' || change === 'healed') && atNs <= timeNs,
  );
  return last?.change === 'cut' ? last : undefined;
}
