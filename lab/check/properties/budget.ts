/** Bounds each node's bytes so generously that only a node which repeats itself endlessly exceeds them. */
import { conclude } from '../../support/check-outcome.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { waitReportIntervalMs } from '../../formats/history/hold-ups.ts';
import type { Facts } from '../facts/facts.ts';
import { inconclusive, notApplicable, overloaded, property, violation } from '../property.ts';
import { wasOverloaded } from '../../support/overload.ts';

/** Room for each operation, at each node: some hundred times an entry with its acknowledgement. */
const bytesPerOperation = 32 * 1_024;
/** Room for heartbeats, elections and idle chatter, at each node. */
const bytesPerSecond = 64 * 1_024;

export const budget = property('budget', 'safety', (facts) => {
  const sent = peerBytesSent(facts);
  if (sent === undefined)
    return [
      inconclusive(
        'safety',
        'The lab recorded no usage, so the bytes are not known. A whole run would decide it.',
      ),
    ];
  if (sent.bytes.size === 0)
    return notApplicable({
      reason: 'this cluster does not count the bytes between nodes',
      remedy: 'Run with --cluster process.',
    });
  const answered = facts.operations.filter(({ outcome }) => outcome === 'ok').length;
  const bound = answered * bytesPerOperation + (facts.endNs / 1e9) * bytesPerSecond;
  const tell = ([node, bytes]: readonly [NodeId, number]): string =>
    `${node} sent ${kibibytes(bytes)} KiB to its peers, ${answered === 0 ? 'without one answered operation' : `${Math.round(bytes / answered)} bytes for each of ${answered} answered operations`}`;
  const over = [...sent.bytes].filter(([, bytes]) => bytes > bound);
  const waitedMs = facts.processorWaits.reduce((sum, { ms }) => sum + Math.min(ms, waitReportIntervalMs), 0);
  // On an overloaded machine responses arrive late, so even a correct node sends its entries again.
  const wasBusy = wasOverloaded({ ms: facts.endNs / 1e6, cpuWaitMs: waitedMs, stalledMs: 0 });
  const findings = over.map((one) => {
    const summary = `Expected at most ${kibibytes(bound)} KiB (${bytesPerOperation} bytes an operation and ${bytesPerSecond} a second), but ${tell(one)}.`;
    return wasBusy
      ? overloaded('safety', `${summary} But the machine was busy. Run again on one with less load.`, [
          sent.index,
        ])
      : violation({ summary, events: [sent.index] });
  });
  const most = [...sent.bytes].reduce((a, b) => (b[1] > a[1] ? b : a));
  const bytes = [...sent.bytes.values()].reduce((sum, count) => sum + count, 0);
  return {
    findings,
    ...conclude(
      { bytes },
      { reason: 'no node sent a byte to another', remedy: 'Run with two nodes or more.' },
    ),
    skipKind: facts.plan.nodes.length === 1 ? 'not-applicable' : 'not-checked',
    holds: `${tell(most)}.`,
    events: [sent.index],
  };
});

/** The bytes that each node has sent, and the last line about them. A restart resets a node's counter. */
export function peerBytesSent({
  history,
}: Facts): { readonly bytes: ReadonlyMap<NodeId, number>; readonly index: number } | undefined {
  const bytes = new Map<NodeId, number>();
  const counters = new Map<NodeId, number>();
  let index: number | undefined;
  for (const event of history) {
    if (event.f !== 'usage') continue;
    index = event.index;
    for (const [node, counter] of Object.entries(event.value.peerBytesSent)) {
      const before = counters.get(node) ?? 0;
      bytes.set(node, (bytes.get(node) ?? 0) + (counter >= before ? counter - before : counter));
      counters.set(node, counter);
    }
  }
  return index === undefined ? undefined : { bytes, index };
}

function kibibytes(bytes: number): number {
  return Math.round(bytes / 1_024);
}
