/**
 * Warns about low throughput. Each client waits for a response before its next request, so slow responses
 * mean few operations and a weak test. Only the best fault-free interval counts, because faults and brief
 * overload of the machine also reduce throughput.
 */
import { wasOverloadedByOthers } from '../../formats/history/delays.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { nsPerMs } from '../format.ts';
import { workloadSpan } from '../properties/starvation.ts';

/**
 * Throughput is low if it is below this fraction of the plan's request rate. It is low, so that ordinary variation
 * gets no note.
 */
const shareMin = 1 / 3;
/**
 * The minimum length of each measured interval, and of their sum. Shorter samples are dominated by warm-up.
 */
const intervalMsMin = 500;
const totalMsMin = 2_000;
/** The range of latencies that suggests delayed TCP ACKs, which add 40 ms to the node's processing time. */
const delayedAcknowledgementMs = [38, 60] as const;

export function lowThroughput(facts: Facts): string | undefined {
  const intervals = measuredIntervals(facts);
  if (intervals.reduce((sum, interval) => sum + lengthMs(interval), 0) < totalMsMin) return undefined;
  const { rate } = facts.plan.workload;
  const succeeded = facts.operations.filter(({ outcome }) => outcome === 'ok');
  const best = Math.max(
    ...intervals.map(
      (interval) =>
        (succeeded.filter((operation) => endsIn(operation, interval)).length * 1_000) / lengthMs(interval),
    ),
  );
  if (best >= rate * shareMin) return undefined;
  const latenciesMs = succeeded
    .filter((operation) =>
      intervals.some((interval) => operation.startNs >= interval.fromNs && endsIn(operation, interval)),
    )
    .map(({ startNs, endNs }) => (endNs - startNs) / nsPerMs)
    .toSorted((a, b) => a - b);
  if (intervals.every((interval) => wasOverloadedByOthers(facts, interval)))
    return `Low throughput on an overloaded machine: at most ${Math.round(best)} of ${rate} planned operations per second. With less load on the machine, a run finds more bugs.${likelyCause(latenciesMs)}`;
  return `Low throughput: with no fault active, the cluster completed at most ${Math.round(best)} operations per second, against a planned rate of ${rate}. A run with so few operations finds few bugs.${likelyCause(latenciesMs)}`;
}

function likelyCause(latenciesMs: readonly number[]): string {
  const fastest = latenciesMs[Math.floor(latenciesMs.length / 10)];
  const median = latenciesMs[Math.floor(latenciesMs.length / 2)];
  if (fastest === undefined || median === undefined) return '';
  const took = ` The median latency was ${median.toFixed(0)} ms`;
  const [low, high] = delayedAcknowledgementMs;
  if (fastest < low || median > high) return `${took}.`;
  return `${took}, and almost no response took less than 40 ms. This is typical of Nagle’s algorithm combined with delayed ACKs. Set TCP_NODELAY, or send the headers and the body of a response in one write.`;
}

function measuredIntervals(facts: Facts): Span[] {
  const working = workloadSpan(facts);
  if (working === undefined) return [];
  return facts.calm
    .map(({ fromNs, toNs }) => ({
      fromNs: Math.max(fromNs, working.fromNs),
      toNs: Math.min(toNs, working.toNs),
    }))
    .filter((span) => lengthMs(span) >= intervalMsMin);
}

function lengthMs({ fromNs, toNs }: Span): number {
  return (toNs - fromNs) / nsPerMs;
}

function endsIn({ endNs }: Operation, { fromNs, toNs }: Span): boolean {
  return endNs >= fromNs && endNs <= toNs;
}
