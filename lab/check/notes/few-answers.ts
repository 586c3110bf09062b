/**
 * Clients wait for an answer before they ask again, so slow answers make a run of few operations, which shows
 * little. The best stretch counts in which nothing disturbed the nodes: faults cost time, and so does a
 * machine that is busy for a while.
 */
import type { Operation } from '../../formats/history/operations.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { nsPerMs } from '../words.ts';

/** Far below the rate that was asked for. */
const shareMin = 1 / 3;
/** Shorter stretches are no measure, and neither are a few of them: nodes and clients have to warm up. */
const stretchMsMin = 500;
const allStretchesMsMin = 2_000;
/** An acknowledgement waits up to 40 ms for other data; the rest is the answer's own time. */
const delayedAcknowledgementMs = [38, 60] as const;

export function fewAnswers(facts: Facts): string | undefined {
  const calms = workingCalms(facts);
  if (calms.reduce((sum, calm) => sum + lengthMs(calm), 0) < allStretchesMsMin) return undefined;
  const { rate } = facts.plan.workload;
  const answered = facts.operations.filter(({ outcome }) => outcome === 'ok');
  const best = Math.max(
    ...calms.map((calm) => (answered.filter((one) => endsIn(one, calm)).length * 1_000) / lengthMs(calm)),
  );
  if (best >= rate * shareMin) return undefined;
  const tookMs = answered
    .filter((one) => calms.some((calm) => one.startNs >= calm.fromNs && endsIn(one, calm)))
    .map(({ startNs, endNs }) => (endNs - startNs) / nsPerMs)
    .toSorted((a, b) => a - b);
  return `Few answers: while nothing disturbed the nodes, they gave at most ${Math.round(best)} a second where the plan asks for ${rate}. So few operations show little.${likelyCause(tookMs)}`;
}

function likelyCause(tookMs: readonly number[]): string {
  const fastest = tookMs[Math.floor(tookMs.length / 10)];
  const median = tookMs[Math.floor(tookMs.length / 2)];
  if (fastest === undefined || median === undefined) return '';
  const took = ` Half of the answers took ${median.toFixed(0)} ms or more`;
  const [low, high] = delayedAcknowledgementMs;
  if (fastest < low || median > high) return `${took}.`;
  return `${took}, and hardly one less than 40 ms: that is what Nagle’s algorithm costs together with delayed acknowledgements. Set TCP_NODELAY, or send the head and the body of an answer in one write.`;
}

function workingCalms({ calm, phases }: Facts): Span[] {
  const working = phases.get('faults');
  if (working === undefined) return [];
  return calm
    .map(({ fromNs, toNs }) => ({
      fromNs: Math.max(fromNs, working.fromNs),
      toNs: Math.min(toNs, working.toNs),
    }))
    .filter((span) => lengthMs(span) >= stretchMsMin);
}

function lengthMs({ fromNs, toNs }: Span): number {
  return (toNs - fromNs) / nsPerMs;
}

function endsIn({ endNs }: Operation, { fromNs, toNs }: Span): boolean {
  return endNs >= fromNs && endNs <= toNs;
}
