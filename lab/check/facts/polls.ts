/** The lives of each node, and its statuses. */
import type { HistoryEvent, NodeId, Status } from '../../formats/history/history.ts';
import type { Span } from './periods.ts';

/** A time during which a node certainly ran, by the lines of the history; `Infinity` if nothing ended it. */
export interface Uptime extends Span {
  readonly life: number;
}

export function lifeSpans(history: readonly HistoryEvent[]): ReadonlyMap<NodeId, readonly Uptime[]> {
  const spans = new Map<NodeId, Uptime[]>();
  for (const event of history) {
    if (event.f !== 'life' && event.f !== 'exit') continue;
    const lives = spans.get(event.node) ?? [];
    spans.set(event.node, lives);
    const last = lives.pop();
    if (last !== undefined) lives.push({ ...last, toNs: Math.min(last.toNs, event.time) });
    if (event.f === 'life' && event.value.state === 'up')
      lives.push({ life: event.value.life, fromNs: event.time, toNs: Infinity });
  }
  return spans;
}

/** One answer to `GET /status`. The picture it gives was true at some moment between the two times. */
export interface Poll {
  readonly index: number;
  readonly node: NodeId;
  readonly askedNs: number;
  readonly answeredNs: number;
  readonly status: Status;
  /** The life that gave the answer; undefined if the node was restarted during the poll. */
  readonly life: number | undefined;
}

export function pollsOf(
  history: readonly HistoryEvent[],
  lives: ReadonlyMap<NodeId, readonly Uptime[]>,
): Poll[] {
  return history.flatMap((event) => {
    if (event.f !== 'status') return [];
    const { index, node, time: answeredNs } = event;
    const { asked: askedNs, life, status } = event.value;
    const isCertain = lives
      .get(node)
      ?.some((span) => span.life === life && span.fromNs <= askedNs && answeredNs <= span.toNs);
    return { index, node, askedNs, answeredNs, status, life: isCertain === true ? life : undefined };
  });
}

/** Each of a node's answers with the next one, if both are certainly of one life. */
export function successivePolls(polls: readonly Poll[]): (readonly [Poll, Poll])[] {
  return polls.flatMap((poll, at) => {
    const next = polls[at + 1];
    return poll.life !== undefined && next?.life === poll.life ? [[poll, next] as const] : [];
  });
}

/**
 * The configuration of a status, if the node calls it committed: until then another leader may still replace it.
 * A node that waits to be added knows no voters, and has no configuration yet.
 */
export function committedConfiguration({ voters = [], configIndex, commitIndex }: Status) {
  if (voters.length === 0 || configIndex === undefined || commitIndex === undefined) return undefined;
  return configIndex <= commitIndex ? { index: configIndex, voters } : undefined;
}
