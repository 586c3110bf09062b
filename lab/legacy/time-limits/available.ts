/**
 * Checks that a healthy majority serves requests, after a grace period in which it can elect a leader. The
 * check applies only while Raft guarantees availability (`facts/majorities.ts`). An outage counts only if
 * every voter of the majority received a request, because one node may reject a request that another would
 * serve.
 */
import type { NodeId } from '../../formats/history/history.ts';
import { hasWritten, isScripted, type Operation } from '../../formats/history/operations.ts';
import { conclude } from '../../support/check-outcome.ts';
import { describeResult, lastLineOf, requestTargets } from '../../check/describe-operation.ts';
import { lostElections } from '../../check/diagnosis/lost-elections.ts';
import { configurationsBetween, type Facts } from '../../check/facts/facts.ts';
import { servingIntervals, type ServingInterval } from '../../check/facts/majorities.ts';
import type { Span } from '../../check/facts/periods.ts';
import { counted, listed, nsPerMs, seconds } from '../../check/format.ts';
import { isQuorum } from '../../formats/history/configurations.ts';
import {
  allOf,
  notApplicable,
  property,
  type Check,
  type Evidence,
  type PropertyFinding,
} from '../../check/property.ts';
import { voterSetUnknown } from '../../check/properties/skips.ts';
import { lateUnlessProgressing } from './slow-progress.ts';

const graceMsMin = 5_000;
const electionsInGrace = 10;
const kinds = ['read', 'write or compare-and-set'] as const;

/**
 * An interval in which a majority had to serve requests, and the operations of one kind (reads or writes)
 * that were sent during it.
 */
interface Service {
  readonly kind: (typeof kinds)[number];
  readonly interval: ServingInterval;
  readonly operations: readonly Operation[];
  /** Whether operations succeeded throughout the interval, with no gap longer than the grace period. */
  readonly isServed: boolean;
  /** The gaps longer than `limitNs` in which no operation succeeded. */
  readonly outages: readonly Span[];
}

export const available = property('available', 'liveness', (facts) => {
  if (facts.plan.othersChangeVoters === true) return notApplicable(voterSetUnknown);
  const graceNs = graceMs(facts) * nsPerMs;
  const services = servicesIn(facts, graceNs);
  const isSlow = facts.progressWithinMs !== undefined && services.length > 0;
  const noInterval = isSlow
    ? {
        reason: `the store paused for more than ${seconds(graceNs)} in every healthy interval, which Raft allows`,
        remedy: "Declare the store's election timeout in its adapter, or run longer.",
      }
    : {
        reason: `no healthy majority received requests for longer than ${seconds(graceNs)}, the time allowed for an election`,
        remedy: 'Run longer, or leave enough time for an election between two faults of the plan.',
      };
  const checkOf = (kind: Service['kind'], unit: string): Check => {
    const ofKind = services.filter((service) => service.kind === kind);
    return {
      findings: ofKind.flatMap((service) => findingsOn(facts, service)),
      ...conclude({ [unit]: ofKind.filter(({ isServed }) => isServed).length }, noInterval),
    };
  };
  const served = [...new Set(services.filter(({ isServed }) => isServed).map(({ interval }) => interval))];
  const servedNs = served.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0);
  return {
    ...allOf(
      { reads: checkOf(kinds[0], 'read intervals'), writes: checkOf(kinds[1], 'write intervals') },
      noInterval,
    ),
    skipCause: services.length === 0 ? 'not-applicable' : 'no-evidence',
    holds: `A healthy majority served requests in ${served.length === 1 ? 'one interval' : `${served.length} intervals`} longer than ${seconds(graceNs)}, ${seconds(servedNs)} in total.`,
  };
});

function servicesIn(facts: Facts, graceNs: number): Service[] {
  const intervals = servingIntervals(facts).filter(
    (interval) => interval.toNs - interval.fromNs > graceNs && knowsItsVoters(facts, interval),
  );
  return intervals.flatMap((interval) => {
    const overlapping = facts.operations.filter(
      ({ startNs, endNs }) => startNs <= interval.toNs && endNs >= interval.fromNs,
    );
    return kinds.map((kind) => {
      const operations = overlapping.filter(({ f }) => (f === 'read') === (kind === 'read'));
      const served = servedTimes(operations, interval);
      const gaps = outagesOf(interval, served, graceNs);
      const outages = outagesOf(interval, served, limitNs(facts)).filter((gap) =>
        everyVoterGotRequest(interval, gap, operations, limitNs(facts)),
      );
      return { kind, interval, operations, isServed: gaps.length === 0, outages };
    });
  });
}

/**
 * A node may stay in the previous configuration until it learns that the change is committed. A later write tells a
 * majority. Without one, the nodes must be a majority of the previous voters too.
 */
function knowsItsVoters(facts: Facts, { nodes, fromNs, toNs }: ServingInterval): boolean {
  const write = facts.operations.findLast(({ completion, endNs }) => hasWritten(completion) && endNs <= toNs);
  const sinceNs = Math.min(write?.startNs ?? 0, fromNs);
  return isQuorum(configurationsBetween(facts, sinceNs, fromNs), (node) => nodes.includes(node));
}

function findingsOn(facts: Facts, service: Service): PropertyFinding[] {
  return service.outages.map((outage) =>
    lateUnlessProgressing(
      facts,
      service.interval.voters,
      outage,
      limitNs(facts),
      evidenceOf(facts, service, outage, limitNs(facts)),
    ),
  );
}

/** With an adapter, a gap between the grace period and this limit counts neither for nor against the store. */
function limitNs(facts: Facts): number {
  return Math.max(graceMs(facts), facts.progressWithinMs ?? 0) * nsPerMs;
}

function graceMs({ plan }: Facts): number {
  return Math.max(graceMsMin, electionsInGrace * plan.electionMs[1], plan.recoverWithinMs);
}

function servedTimes(operations: readonly Operation[], { nodes, fromNs, toNs }: ServingInterval): number[] {
  return operations
    .filter(({ completion }) => completion?.type === 'ok' && nodes.includes(completion.node))
    .map(({ endNs }) => endNs)
    .filter((endNs) => endNs >= fromNs && endNs <= toNs)
    .toSorted((a, b) => a - b);
}

/** Returns the outages: the periods without a successful operation that last longer than the grace period. */
function outagesOf(interval: Span, served: readonly number[], graceNs: number): Span[] {
  return [...served, interval.toNs]
    .map((toNs, at) => ({ fromNs: served[at - 1] ?? interval.fromNs, toNs }))
    .filter(({ fromNs, toNs }) => toNs - fromNs > graceNs);
}

/**
 * Returns whether every voter received a request during the outage. Requests early in the outage do not
 * count, because an election may still be running. Nor do requests at its very end, which had no time for a
 * response, or one that succeeded promptly. Scripted operations do not count either: they are too sparse to
 * show that an outage lasted.
 */
function everyVoterGotRequest(
  { voters }: ServingInterval,
  outage: Span,
  operations: readonly Operation[],
  graceNs: number,
): boolean {
  const fromNs = outage.fromNs + graceNs / 2;
  const toNs = Math.max(outage.fromNs + graceNs, outage.toNs - graceNs / 2);
  const targets = new Set<NodeId>(
    operations
      .filter(({ invoke }) => !isScripted(invoke))
      .flatMap((operation) =>
        requestTargets(operation).filter(({ node, time }) => !wasServed(operation, node, time + graceNs / 2)),
      )
      .filter(({ time }) => time >= fromNs && time <= toNs)
      .map(({ node }) => node),
  );
  return voters.every((node) => targets.has(node));
}

function wasServed({ completion, endNs }: Operation, node: NodeId, byNs: number): boolean {
  return completion?.type === 'ok' && completion.node === node && endNs <= byNs;
}

function evidenceOf(
  facts: Facts,
  { kind, interval, operations }: Service,
  { fromNs, toNs }: Span,
  graceNs: number,
): Evidence {
  const attempts = operations.filter(({ startNs }) => startNs >= fromNs && startNs < toNs);
  const nodes = listed(interval.voters);
  return {
    summary:
      `Expected ${nodes}, a connected and healthy majority from ${seconds(interval.fromNs)} to ${seconds(interval.toNs)}, ` +
      `to serve requests within ${seconds(graceNs)}, but no ${kind} succeeded there from ${seconds(fromNs)} to ${seconds(toNs)}.`,
    // A response after the outage is no evidence of it.
    events: attempts
      .slice(-3)
      .map((operation) => (operation.endNs < toNs ? lastLineOf(operation) : operation.invoke.index))
      .toSorted((a, b) => a - b),
    details: [
      ...counted(
        attempts
          .filter(({ invoke }) => interval.voters.includes(invoke.node))
          .map((operation) => `${operation.invoke.node}: ${describeResult(operation)}`),
      ),
      ...lostElections(facts, { fromNs, toNs }),
    ],
  };
}
