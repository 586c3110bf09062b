/** Extracts each node's incarnations and its responses to `GET /status` from the history. */
import type { HistoryEvent, NodeId, PartialStatus, Status } from '../../formats/history/history.ts';
import type { Span } from './periods.ts';

/** An interval in which a node was definitely running. `toNs` is `Infinity` if the node never went down. */
export interface Uptime extends Span {
  readonly life: number;
}

export function uptimesOf(history: readonly HistoryEvent[]): ReadonlyMap<NodeId, readonly Uptime[]> {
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

/**
 * One response to `GET /status`. The status was true at some instant between the request and the response.
 */
export interface Poll {
  readonly index: number;
  readonly node: NodeId;
  readonly askedNs: number;
  readonly answeredNs: number;
  readonly status: Status;
  /** The incarnation that responded. Undefined if the node was restarted during the poll. */
  readonly life: number | undefined;
}

export function pollsOf(
  history: readonly HistoryEvent[],
  lives: ReadonlyMap<NodeId, readonly Uptime[]>,
): Poll[] {
  return history
    .filter((event) => event.f === 'status')
    .map((event) => {
      const { index, node, time: answeredNs } = event;
      const { asked: askedNs, life, status } = event.value;
      const isCertain = lives
        .get(node)
        ?.some((span) => span.life === life && span.fromNs <= askedNs && answeredNs <= span.toNs);
      return { index, node, askedNs, answeredNs, status, life: isCertain === true ? life : undefined };
    });
}

/** A status without a role or without a term. Reports show it, but no check relies on it. */
export interface PartialPoll extends Pick<Poll, 'node' | 'answeredNs'> {
  readonly status: PartialStatus;
}

export function partialPollsOf(history: readonly HistoryEvent[]): PartialPoll[] {
  return history
    .filter((event) => event.f === 'partial-status')
    .map(({ node, time, value }) => ({ node, answeredNs: time, status: value.status }));
}

/** Returns the pairs of consecutive responses of one node that definitely come from the same incarnation. */
export function successivePolls(polls: readonly Poll[]): (readonly [Poll, Poll])[] {
  const pairs: (readonly [Poll, Poll])[] = [];
  let previous: Poll | undefined;
  for (const poll of polls) {
    if (previous?.life !== undefined && previous.life === poll.life) pairs.push([previous, poll]);
    previous = poll;
  }
  return pairs;
}

/**
 * Returns the configuration in a status, if the node reports that configuration as committed. An uncommitted
 * configuration is ignored, because another leader may still overwrite it. Also returns undefined if the
 * status lists no voters, as for a node that is waiting to be added.
 */
export function committedConfiguration({ voters = [], configIndex, commitIndex }: Status) {
  if (voters.length === 0 || configIndex === undefined || commitIndex === undefined) return undefined;
  return configIndex <= commitIndex ? { index: configIndex, voters } : undefined;
}
