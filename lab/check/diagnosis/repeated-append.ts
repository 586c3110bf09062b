/** Explains a lack of progress by an append that a follower rejects again and again. */
import type { NodeId } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { AppendEntries } from '../../formats/history/rpc.ts';
import type { Evidence } from '../evidence.ts';
import type { Facts } from '../facts/facts.ts';
import { seconds } from '../format.ts';
import { withEvidence, type PropertyOrSkip } from '../property.ts';
import { timesOf } from './can-explain.ts';

/** Rejected appends with one term and `prevLogIndex`. `id`, `atNs` and `request` are those of the last one. */
export interface RepeatedAppend {
  readonly node: NodeId;
  readonly to: NodeId;
  readonly id: number;
  readonly atNs: number;
  readonly request: AppendEntries;
  readonly rejections: number;
  /** The times of the first and the last rejection. */
  readonly fromNs: number;
  readonly toNs: number;
}

/** A leader that gets this many rejections for one `prevLogIndex` is not searching for a match. */
const rejectionsMin = 20;
/** A shorter series that ends in progress can be a burst of concurrent requests. */
const burstNs = 1e9;
/** A series that ended longer than this before the evidence does not explain it. */
const gapNs = 2e9;

/** Returns the longest series at the time of the evidence. */
export function repeatedAppend(facts: Facts, evidence: Evidence | undefined): RepeatedAppend | undefined {
  const times = evidence === undefined ? [] : timesOf(evidence, facts);
  return seriesIn(facts.messages ?? [])
    .filter(({ fromNs, toNs }) => toNs >= (times[0] ?? 0) - gapNs && fromNs <= (times.at(-1) ?? Infinity))
    .toSorted((a, b) => b.rejections - a.rejections)[0];
}

/** Only progress ends a series, because a leader may alternate between an accepted and a rejected request. */
function seriesIn(messages: readonly MessageLine[]): RepeatedAppend[] {
  const appends = new Map<number, Omit<RepeatedAppend, 'rejections' | 'fromNs' | 'toNs'>>();
  const links = new Map<string, { match: number; readonly open: Map<number, RepeatedAppend> }>();
  const ended: RepeatedAppend[] = [];
  for (const line of messages) {
    if ('call' in line && line.call.type === 'AppendEntries')
      appends.set(line.id, {
        id: line.id,
        node: line.from,
        to: line.to,
        atNs: line.time,
        request: line.call,
      });
    if (!('answer' in line) || line.lost === true) continue;
    const append = appends.get(line.re);
    if (append === undefined || line.answer.term > append.request.term) continue;
    const { term, prevLogIndex, entries } = append.request;
    const key = `${append.node} ${append.to} ${term}`;
    const link = links.get(key) ?? { match: -1, open: new Map<number, RepeatedAppend>() };
    links.set(key, link);
    if (line.answer.success === false) {
      const { rejections = 0, fromNs = line.time } = link.open.get(prevLogIndex) ?? {};
      link.open.set(prevLogIndex, { ...append, rejections: rejections + 1, fromNs, toNs: line.time });
    } else if (prevLogIndex + entries.length > link.match) {
      link.match = prevLogIndex + entries.length;
      ended.push(...[...link.open.values()].filter(({ fromNs, toNs }) => toNs - fromNs > burstNs));
      link.open.clear();
    }
  }
  const open = [...links.values()].flatMap((link) => [...link.open.values()]);
  return [...ended, ...open].filter(({ rejections }) => rejections >= rejectionsMin);
}

/** Puts the request first in the details of a liveness failure. The verdict and the rule stay as they are. */
export function withRepeatedAppend(facts: Facts, result: PropertyOrSkip): PropertyOrSkip {
  if (result.outcome !== 'failed' || result.concern !== 'liveness') return result;
  const [shown, ...others] = result.evidence;
  const repeated = repeatedAppend(facts, shown);
  if (shown === undefined || repeated === undefined) return result;
  const details = [...describeSeries(facts, repeated), ...(shown.details ?? [])];
  return withEvidence(result, [{ ...shown, details }, ...others]);
}

function describeSeries(
  { polls }: Facts,
  { node, to, request, rejections, fromNs, toNs }: RepeatedAppend,
): string[] {
  const { term, prevLogIndex, prevLogTerm, entries } = request;
  const { snapshotIndex = 0 } =
    polls.findLast((poll) => poll.node === to && poll.answeredNs <= toNs)?.status ?? {};
  return [
    `${to} rejected this request from ${node} ${rejections} times, from ${seconds(fromNs)} to ${seconds(toNs)}:`,
    `AppendEntries term ${term}, prevLogIndex ${prevLogIndex}, prevLogTerm ${prevLogTerm}, entries: ${entries.length}`,
    snapshotIndex > prevLogIndex
      ? `The snapshot of ${to} ends at ${snapshotIndex}. Check its reply to a prevLogIndex below that.`
      : `Check the reply of ${to}, and how ${node} moves nextIndex after it.`,
  ];
}
