import { lagWithin, wasOverloadedByOthers, type Delays } from '../../formats/history/delays.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { limitFactorMax, promptPollGapMs } from '../../support/overload.ts';
import { nsPerMs } from '../format.ts';

/** A node without a status for this long has stopped responding: two polls have timed out. */
export const silentNs = 2_000 * nsPerMs;
/** The machine's load is recorded once a second, so this interval has at least two whole records. */
const recentNs = 3_000 * nsPerMs;

/**
 * Returns how much of the present moment counts against the nodes. All of it does if they respond promptly, or if the
 * machine is idle, and none if a busy machine makes them late. Only a longer wait tells whether a silent node hangs.
 */
export function countedShare(
  nodes: readonly NodeId[],
  respondedNs: ReadonlyMap<NodeId, number>,
  delays: Delays,
  nowNs: number,
): number {
  const lateNs = nodes
    .map((node) => nowNs - (respondedNs.get(node) ?? 0))
    .filter((ns) => ns > promptPollGapMs * nsPerMs);
  if (lateNs.length === 0) return 1;
  const recent = { fromNs: nowNs - recentNs, toNs: nowNs };
  const lastWait = delays.processorWaits.at(-1);
  const isStarved = lastWait?.isExtreme === true && lastWait.toNs > recent.fromNs;
  if (isStarved || lagWithin(delays, recent) !== undefined) return 0;
  if (!wasOverloadedByOthers(delays, recent)) return 1;
  return lateNs.every((ns) => ns > silentNs) ? 1 / limitFactorMax : 0;
}
