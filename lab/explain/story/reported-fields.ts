/** Collects what nodes have said about themselves, in their statuses and in the traces that they printed. */
import type { Facts } from '../../check/facts/facts.ts';
import type { PartialStatus } from '../../formats/history/history.ts';
import type { TraceEvent, TraceLine } from '../../formats/history/trace.ts';
import type { Fields, Value } from '../../formats/recording/recording.ts';
import { unknownTerm, type Moment, type NodeMoment } from '../diagram/moment.ts';
import type { NodeFields } from './story.ts';

type Entry = Pick<Extract<TraceLine, { raft: 'append' }>, 'index' | 'term' | 'command'>;

/** The logs keep this many entries around the end of each log, and around an index that the evidence names. */
const entriesKept = 10;

/** @param marked the log indexes that the evidence names */
export function reportedFields(
  facts: Facts,
  { atNs, nodes }: Moment,
  marked: readonly number[],
): NodeFields[] {
  const traced = nodes.map((node) => {
    const lines = node.state === 'down' ? [] : linesSinceStart(facts.traces?.get(node.id) ?? [], atNs);
    return { node, lines, log: logOf(lines) };
  });
  const wanted = [...marked, ...traced.flatMap(({ log }) => log.at(-1)?.index ?? [])];
  const isKept = ({ index }: Entry): boolean =>
    wanted.some((other) => Math.abs(other - index) <= entriesKept);
  return traced.map(({ node, lines, log }) => ({
    id: node.id,
    state: node.state,
    fields:
      node.state === 'down' ? {} : fieldsOf(node, lastStatus(node, facts, atNs), lines, log.filter(isKept)),
  }));
}

export function definedFields(fields: Readonly<Record<string, Value | undefined>>): Fields {
  return Object.fromEntries(
    Object.entries(fields).filter((field): field is [string, Value] => field[1] !== undefined),
  );
}

function linesSinceStart(trace: readonly TraceEvent[], atNs: number): TraceLine[] {
  const end = trace.findLastIndex(({ timeNs }) => timeNs <= atNs);
  const start = trace.findLastIndex(({ line }, at) => at <= end && line.raft === 'start');
  return trace.slice(Math.max(0, start), end + 1).map(({ line }) => line);
}

function lastStatus({ id, state }: NodeMoment, facts: Facts, atNs: number): PartialStatus | undefined {
  if (state === 'starting') return undefined;
  const startNs = facts.lives.get(id)?.findLast(({ fromNs }) => fromNs <= atNs)?.fromNs ?? 0;
  return (facts.pollsByNode.get(id) ?? facts.partialPolls).findLast(
    ({ node, answeredNs }) => node === id && answeredNs >= startNs && answeredNs <= atNs,
  )?.status;
}

function fieldsOf(
  { role, term }: NodeMoment,
  status: PartialStatus | undefined,
  lines: readonly TraceLine[],
  log: readonly Entry[],
): Fields {
  const highest = (kind: 'commit' | 'apply', polled: number | undefined): number | undefined => {
    const line = lines.findLast(({ raft }) => raft === kind);
    return line?.raft === kind ? Math.max(line.index, polled ?? 0) : polled;
  };
  const voted = lines.findLast((line) => 'vote' in line);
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
