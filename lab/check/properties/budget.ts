/**
 * Checks the number of bytes that each node sends to its peers. The limit is so generous that only a node
 * which resends data endlessly exceeds it.
 */
import { conclude } from '../../support/check-outcome.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { waitReportIntervalMs } from '../../formats/history/delays.ts';
import type { Facts } from '../facts/facts.ts';
import { inconclusive, notApplicable, overloaded, property, violation } from '../property.ts';
import { wasOverloaded } from '../../support/overload.ts';

/**
 * The bytes that a node may send per operation. This is a few hundred times the size of an entry and its
 * acknowledgement.
 */
const bytesPerOperation = 32 * 1_024;
/** The additional bytes that a node may send per second, for heartbeats, elections and other idle traffic. */
const bytesPerSecond = 64 * 1_024;

export const budget = property('budget', 'safety', (facts) => {
  const sent = peerBytesSent(facts);
  if (sent === undefined)
    return [
      inconclusive(
        'safety',
        'The lab recorded no traffic counts, so the bytes sent are unknown. Let the run finish to check them.',
      ),
    ];
  if (sent.bytes.size === 0)
    return notApplicable({
      reason: 'this cluster does not count the bytes between nodes',
      remedy: 'Run with --cluster process.',
    });
  const succeeded = facts.operations.filter(({ outcome }) => outcome === 'ok').length;
  const bound = succeeded * bytesPerOperation + (facts.endNs / 1e9) * bytesPerSecond;
  const describeTraffic = ([node, bytes]: readonly [NodeId, number]): string =>
    `${node} sent ${kibibytes(bytes)} KiB to its peers, ${succeeded === 0 ? 'although no operation succeeded' : `${Math.round(bytes / succeeded)} bytes for each of ${succeeded} successful operations`}`;
  const over = [...sent.bytes].filter(([, bytes]) => bytes > bound);
  const waitedMs = facts.processorWaits.reduce((sum, { ms }) => sum + Math.min(ms, waitReportIntervalMs), 0);
  // On an overloaded machine responses arrive late, so even a correct node sends its entries again.
  const wasBusy = wasOverloaded({ ms: facts.endNs / 1e6, cpuWaitMs: waitedMs, stalledMs: 0 });
  const findings = over.map((sender) => {
    const summary = `Expected at most ${kibibytes(bound)} KiB (${bytesPerOperation} bytes per operation plus ${bytesPerSecond} per second), but ${describeTraffic(sender)}.`;
    return wasBusy
      ? overloaded(
          'safety',
          `${summary} However, the machine was overloaded. Run again on a machine with less load.`,
          [sent.index],
        )
      : violation({ summary, events: [sent.index] });
  });
  const most = [...sent.bytes].reduce((a, b) => (b[1] > a[1] ? b : a));
  const bytes = [...sent.bytes.values()].reduce((sum, count) => sum + count, 0);
  return {
    findings,
    ...conclude(
      { bytes },
      { reason: 'no node sent any bytes to a peer', remedy: 'Run with two nodes or more.' },
    ),
    skipKind: facts.plan.nodes.length === 1 ? 'not-applicable' : 'not-checked',
    holds: `${describeTraffic(most)}.`,
    events: [sent.index],
  };
});

/**
 * Returns the total bytes that each node sent, and the history index of the last `usage` event. A restart
 * resets a node's counter, so the counts from before and after a restart are added up.
 */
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
