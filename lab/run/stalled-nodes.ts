import type { HistoryEvent, NodeId } from '../formats/history/history.ts';
import { exceededLimit, delaysOf } from '../formats/history/delays.ts';
import { isClientEvent } from '../formats/history/operations.ts';
import { blocksNode } from '../formats/plan/plan.ts';

/**
 * A node counts as stalled after this long without a response. A healthy node responds to about thirty status
 * polls in that time.
 */
const silenceMsMin = 3_000;

/** Returns the running nodes that have stopped responding although no fault was blocking them. */
export function stalledNodes(
  history: readonly HistoryEvent[],
  running: readonly NodeId[],
  nowNs: number,
): readonly NodeId[] {
  const delays = delaysOf(history);
  return running.filter((node) => {
    const last = history.findLast((event) => isActivityOf(node, event) || isBlockedByFault(node, event));
    return exceededLimit(delays, { fromNs: last?.time ?? 0, toNs: nowNs }, silenceMsMin);
  });
}

/**
 * Returns whether the event is a successful client operation at the node, or an observer event about the
 * node, such as a status response, a start or a kill.
 */
function isActivityOf(node: NodeId, event: HistoryEvent): boolean {
  if (!('node' in event) || event.node !== node) return false;
  return event.process === 'observer' || (isClientEvent(event) && event.type === 'ok');
}

function isBlockedByFault(node: NodeId, event: HistoryEvent): boolean {
  return event.process === 'nemesis' && blocksNode(event.value.fault) && event.value.nodes.includes(node);
}
