/** Collects what nodes have said about themselves, in their statuses and in the traces that they printed. */
import type { Facts } from '../../check/facts/facts.ts';
import type { TraceLine } from '../../formats/history/trace.ts';
import type { Fields, Value } from '../../formats/recording/recording.ts';
import { unknownTerm, type Moment, type NodeMoment } from '../diagram/moment.ts';
import type { NodeFields } from './story.ts';

type Entry = Pick<Extract<TraceLine, { raft: 'append' }>, 'index' | 'term' | 'command'>;

/** A log keeps this many entries at its end, and on each side of an index that the evidence names. */
const entriesKept = 10;

/** @param marked the log indexes that the evidence names */
export function reportedFields(facts: Facts, { atNs, nodes }: Moment, marked: readonly number[]): NodeFields[] {
  return nodes.map((node) => ({
    id: node.id,
    state: node.state,
    fields: node.state === 'down' ? {} : fieldsOf(node, facts, atNs, marked),
  }));
}

export function definedFields(fields: Readonly<Record<string, Value | undefined>>): Fields {
  return Object.fromEntries(
    Object.entries(fields).filter((field): field is [string, Value] => field[1] !== undefined),
  );
}

function fieldsOf({ id, role, term, state }: NodeMoment, facts: Facts, atNs: number, marked: readonly number[]): Fields {
  const trace = (facts.traces?.get(id) ?? []).filter(({ timeNs }) => timeNs <= atNs).map(({ line }) => line);
  const lines = trace.slice(Math.max(0, trace.findLastIndex(({ raft }) => raft === 'start')));
  const startNs = facts.lives.get(id)?.findLast(({ fromNs }) => fromNs <= atNs)?.fromNs ?? 0;
  const { status } =
    (facts.pollsByNode.get(id) ?? facts.partialPolls).findLast(
      ({ node, answeredNs }) => state !== 'starting' && node === id && answeredNs >= startNs && answeredNs <= atNs,
    ) ?? {};
  const highest = (kind: 'commit' | 'apply', polled: number | undefined): number | undefined => {
    const line = lines.findLast(({ raft }) => raft === kind);
    return line?.raft === kind ? Math.max(line.index, polled ?? 0) : polled;
  };
  const voted = lines.findLast((line) => 'vote' in line);
  const log = logOf(lines).filter(
    ({ index }, at, all) =>
      at >= all.length - entriesKept || marked.some((other) => Math.abs(other - index) <= entriesKept),
  );
  return definedFields({
    role: role === 'unknown' ? undefined : role,
    term: term === unknownTerm ? undefined : term,
    vote: voted?.term === term ? voted.vote : undefined,
    commitIndex: highest('commit', status?.commitIndex),
    appliedIndex: highest('apply', status?.appliedIndex),
    snapshotIndex: status?.snapshotIndex,
    ...(log.length === 0 ? { lastLogIndex: status?.lastLogIndex } : { log }),
  });
}

function logOf(lines: readonly TraceLine[]): Entry[] {
  let log: Entry[] = [];
  for (const line of lines) {
    if (line.raft === 'install') log = log.filter(({ index }) => index > line.index && index <= line.last);
    if (line.raft !== 'append' && line.raft !== 'truncate') continue;
    log.length = log.findLastIndex(({ index }) => index < line.index) + 1;
    if (line.raft === 'append') log.push({ index: line.index, term: line.term, command: line.command });
  }
  return log;
}
