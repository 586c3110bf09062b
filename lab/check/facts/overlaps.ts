import { firstIndex } from '../../support/first-index.ts';
import type { Span } from './periods.ts';

/** Returns a test of whether a span overlaps or touches any of these. Each call takes logarithmic time. */
export function overlapsAny(spans: readonly Span[]): (span: Span) => boolean {
  const sorted = spans.toSorted((a, b) => a.fromNs - b.fromNs);
  let latestNs = -Infinity;
  const latestEnds = sorted.map(({ toNs }) => (latestNs = Math.max(latestNs, toNs)));
  return ({ fromNs, toNs }) =>
    (latestEnds[firstIndex(sorted, (span) => span.fromNs > toNs) - 1] ?? -Infinity) >= fromNs;
}
