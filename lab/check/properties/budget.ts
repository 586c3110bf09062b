/**
 * Checks the number of bytes that each node sends to its peers. The limit is so generous that, without faults,
 * only a node which resends data endlessly exceeds it. During a fault, and while it repairs the logs afterwards, a
 * correct leader may resend all unacknowledged entries with every heartbeat, so those bytes never fail a node.
 */
import { conclude } from '../../support/check-outcome.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { waitReportIntervalMs, wasOverloadedByOthers } from '../../formats/history/delays.ts';
import { catchingUpIn } from '../facts/backlog.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { inconclusive, overloaded, violation } from '../finding.ts';
import { notApplicable, property } from '../property.ts';
import { notBoundByContract } from './skips.ts';
import { wasOverloaded } from '../../support/overload.ts';

/**
 * The bytes that a node may send per operation. This is a few hundred times the size of an entry and its
 * acknowledgement.
 */
const bytesPerOperation = 32 * 1_024;
/** The additional bytes that a node may send per second, for heartbeats, elections and other idle traffic. */
const bytesPerSecond = 64 * 1_024;

const lookForResends = 'If that much traffic is unexpected, look for a request that is sent again and again.';

export const budget = property('budget', 'safety', (facts) => {
  const sent = peerBytesSent(facts);
  if (sent === undefined)
    return [inconclusive('safety', 'The lab recorded no traffic counts, so the bytes sent are unknown.')];
  if (sent.bytes.size === 0)
    return notApplicable({
      reason: 'this cluster does not count the bytes between nodes',
      remedy: 'If the node can run without a container, use --cluster process.',
    });
  const succeeded = facts.operations.filter(({ outcome }) => outcome === 'ok').length;
  const bound = succeeded * bytesPerOperation + (facts.endNs / 1e9) * bytesPerSecond;
  const describeTraffic = ([node, bytes]: readonly [NodeId, number]): string =>
    `${node} sent ${kibibytes(bytes)} KiB to its peers, ${succeeded === 0 ? 'although no operation succeeded' : `${Math.round(bytes / succeeded)} bytes for each of ${succeeded} successful operations`}`;
  const suspects = [...sent.bytes].filter(([, bytes]) => bytes > bound);
  const withoutFaults = sumOf(suspects.length === 0 ? [] : faultFree(facts, sent.intervals));
  const over = suspects.filter(([node]) => (withoutFaults.get(node) ?? 0) > bound);
  const waitedMs = facts.processorWaits.reduce((sum, { ms }) => sum + Math.min(ms, waitReportIntervalMs), 0);
  // On an overloaded machine responses arrive late, so even a correct node sends its entries again.
  const wasBusy = wasOverloaded({ ms: facts.endNs / 1e6, cpuWaitMs: waitedMs, stalledMs: 0 });
  const findings = over.map((sender) => {
    const summary = `Expected at most ${kibibytes(bound)} KiB (${bytesPerOperation} bytes per operation plus ${bytesPerSecond} per second), but ${describeTraffic(sender)}.`;
    if (!wasBusy) return violation({ summary, events: [sent.index] });
    return wasOverloadedByOthers(facts, { fromNs: 0, toNs: facts.endNs })
      ? overloaded(
          'safety',
          `${summary} However, the machine was overloaded. Run again on a machine with less load.`,
          [sent.index],
        )
      : inconclusive(
          'safety',
          `${summary} However, the nodes kept the CPU so busy that responses were late. ${lookForResends}`,
          [sent.index],
        );
  });
  const most = [...sent.bytes].reduce((a, b) => (b[1] > a[1] ? b : a));
  if (!facts.guarantees.keepsSizeLimits && most[1] > bound)
    return notApplicable({
      reason: `${describeTraffic(most)}, but ${notBoundByContract.reason}`,
      remedy: lookForResends,
    });
  if (over.length === 0 && most[1] > bound)
    return notApplicable({
      reason: `${describeTraffic(most)}, which exceeds the limit only because of traffic during faults and their repair`,
      remedy: 'Raft allows this. To check the limit, run without faults.',
    });
  const bytes = [...sent.bytes.values()].reduce((sum, count) => sum + count, 0);
  return {
    findings,
    ...conclude(
      { bytes },
      { reason: 'no node sent any bytes to a peer', remedy: 'Run with two nodes or more.' },
    ),
    skipCause: facts.plan.nodes.length === 1 ? 'not-applicable' : 'no-evidence',
    holds: `${describeTraffic(most)}.`,
    events: [sent.index],
  };
});

/** What each node sent between two `usage` events. */
interface Interval extends Span {
  readonly bytes: readonly (readonly [NodeId, number])[];
}

interface BytesSent {
  readonly bytes: ReadonlyMap<NodeId, number>;
  readonly intervals: readonly Interval[];
  /** The history index of the last `usage` event. */
  readonly index: number;
}

/**
 * Returns the bytes that each node sent. A restart resets a node's counter, so the counts from before and
 * after a restart are added up.
 */
export function peerBytesSent({ history }: Facts): BytesSent | undefined {
  const events = history.filter((event) => event.f === 'usage');
  const counters = new Map<NodeId, number>();
  const intervals = events.map(({ time, value }, at): Interval => ({
    fromNs: events[at - 1]?.time ?? 0,
    toNs: time,
    bytes: Object.entries(value.peerBytesSent).map(([node, counter]) => {
      const before = counters.get(node) ?? 0;
      counters.set(node, counter);
      return [node, counter >= before ? counter - before : counter];
    }),
  }));
  const last = events.at(-1);
  return last && { bytes: sumOf(intervals), intervals, index: last.index };
}

function faultFree(facts: Facts, intervals: readonly Interval[]): Interval[] {
  const faulty = facts.periods.filter(
    ({ faults, down, damaged, cutOff }) => faults.size + down.size + damaged.size + cutOff.size > 0,
  );
  let isAffected = false;
  return intervals.filter((interval) => {
    isAffected =
      faulty.some(({ fromNs, toNs }) => fromNs < interval.toNs && toNs > interval.fromNs) ||
      (isAffected && catchingUpIn(facts, facts.plan.nodes, interval) !== undefined);
    return !isAffected;
  });
}

function sumOf(intervals: readonly Interval[]): Map<NodeId, number> {
  const sums = new Map<NodeId, number>();
  for (const [node, added] of intervals.flatMap(({ bytes }) => bytes))
    sums.set(node, (sums.get(node) ?? 0) + added);
  return sums;
}

function kibibytes(bytes: number): number {
  return Math.round(bytes / 1_024);
}
