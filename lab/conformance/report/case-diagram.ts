/** Renders the last lines of a transcript as numbered arrows. */
import { unknownTerm, type TimeWindow } from '../../explain/diagram/moment.ts';
import { labelledMessages } from '../../results/report/labelled-messages.ts';
import { nothing, type Markup } from '../../support/escape.ts';
import { realNode } from '../harness/settings.ts';
import { describeLine, type MergedLine } from './transcript-lines.ts';

type NumberedLine = MergedLine & { readonly number: number | undefined };

const slotsMin = 6;

/** Shows the last of the first `count` lines, after all earlier key messages and as many recent lines as fit. */
export function caseDiagram(all: readonly MergedLine[], count = all.length): Markup {
  if (count === 0) return nothing;
  let messages = 0;
  const past = all
    .slice(0, count)
    .map((line) => ({ ...line, number: line.kind === 'event' ? undefined : (messages += 1) }));
  const keys = past.filter((line) => line.isKey || line === past.at(-1));
  const slots = Math.max(slotsMin, keys.length);
  const kept = new Set([...new Set([...keys, ...past.toReversed()])].slice(0, slots));
  const lines = past.filter((line) => kept.has(line));
  const nodes = [...new Set([realNode, ...all.flatMap(({ from, to }) => [...from, ...to])])].toSorted();
  return labelledMessages({
    arrows: arrowsOf(lines, nodes, slots),
    labels: lines.map((line, at) => ({
      number: line.number,
      topic: line.topic,
      atNs: line.atMs * 1e6,
      text: describeLine(line),
      isKey: line.isKey,
      isEarlier: line !== past.at(-1),
      followsGap: at > 0 && past[past.indexOf(line) - 1] !== lines[at - 1],
    })),
  });
}

/**
 * The harness knows the order of the messages, but not how long each one took. So each line gets a slot of the same
 * width, and its arrows end within that slot.
 */
function arrowsOf(lines: readonly NumberedLine[], nodes: readonly string[], slots: number): TimeWindow {
  const lane = { state: 'up', role: 'unknown', term: unknownTerm, fromNs: 0, toNs: slots } as const;
  const roleSpans = nodes.map((node) => ({ ...lane, node }));
  const transmissions = lines.flatMap(({ from, to, kind, topic, says, number, isLost }, slot) => {
    const pairs = kind === 'event' ? [] : [...from].flatMap((a) => [...to].map((b) => ({ from: a, to: b })));
    return pairs.map((pair, at) => ({
      ...pair,
      ...(at === 0 && number !== undefined && { number }),
      id: slot,
      topic,
      says,
      sentNs: slot + 0.15,
      endNs: slot + 0.9,
      delivery: isLost === true ? ('lost' as const) : ('arrived' as const),
    }));
  });
  return { fromNs: 0, toNs: slots, nodes, roleSpans, transmissions, marks: [], isOrderOnly: true };
}
