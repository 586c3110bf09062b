import type { HistoryEvent, NodeId } from '../formats/history/history.ts';
import { hadTime, delaysOf } from '../formats/history/hold-ups.ts';
import { isClientEvent } from '../formats/history/operations.ts';
import { holdsUp } from '../formats/plan/plan.ts';

/** A node is asked for its status ten times a second. */
const stillMsMin = 3_000;

/** Of the nodes that run, those that have answered nobody for some time although nothing held them. */
export function stillNodes(
  history: readonly HistoryEvent[],
  running: readonly NodeId[],
  nowNs: number,
): readonly NodeId[] {
  const holdUps = delaysOf(history);
  return running.filter((node) => {
    const last = history.findLast((event) => isAnswerOf(node, event) || isHeld(node, event));
    return hadTime(holdUps, { fromNs: last?.time ?? 0, toNs: nowNs }, stillMsMin);
  });
}

/** To a client or to the observer, whose lines about its start and its end count, too. */
function isAnswerOf(node: NodeId, event: HistoryEvent): boolean {
  if (!('node' in event) || event.node !== node) return false;
  return event.process === 'observer' || (isClientEvent(event) && event.type === 'ok');
}

function isHeld(node: NodeId, event: HistoryEvent): boolean {
  return event.process === 'nemesis' && holdsUp(event.value.fault) && event.value.nodes.includes(node);
}
