/**
 * Traces: the lines that nodes print about themselves (`docs/trace.md`). They stand in the nodes' logs, each node
 * in its own order, and no clock connects them.
 */
import { parseJson } from '../../support/parse-json.ts';
import type { NodeId } from './history.ts';

interface Voters {
  readonly voters: readonly NodeId[];
  readonly outgoing: readonly NodeId[];
}

export type TraceLine =
  | {
      readonly raft: 'start';
      readonly term: number;
      readonly vote: NodeId | null;
      readonly last: number;
      readonly snapshot: number;
      readonly snapshotTerm: number;
    }
  | { readonly raft: 'vote'; readonly term: number; readonly vote: NodeId | null }
  | { readonly raft: 'leader'; readonly term: number }
  | ({
      readonly raft: 'append';
      readonly index: number;
      readonly term: number;
      readonly command: string;
    } & Partial<Voters>)
  | { readonly raft: 'truncate'; readonly index: number }
  | { readonly raft: 'ack'; readonly term: number; readonly index: number }
  | { readonly raft: 'commit'; readonly term: number; readonly index: number; readonly entryTerm: number }
  | { readonly raft: 'apply'; readonly index: number; readonly command: string }
  | { readonly raft: 'install'; readonly index: number; readonly term: number; readonly last: number }
  | ({ readonly raft: 'config'; readonly index: number } & Voters);

export interface TraceEvent {
  readonly line: TraceLine;
  /** The number of the line in the log of its node, counted from 1. */
  readonly at: number;
  /** When the lab heard it, which may be late by an unknown amount. Use it only for drawing. */
  readonly timeNs: number;
}

/** The lines of each node, over all its incarnations. */
export type Traces = ReadonlyMap<NodeId, readonly TraceEvent[]>;

type Fields = Readonly<Record<string, keyof typeof described>>;
const fields: Readonly<Record<TraceLine['raft'], Fields>> = {
  start: { term: 'number', vote: 'name', last: 'number', snapshot: 'number', snapshotTerm: 'number' },
  vote: { term: 'number', vote: 'name' },
  leader: { term: 'number' },
  append: {
    ...{ index: 'number', term: 'number', command: 'string' },
    ...{ voters: 'names or nothing', outgoing: 'names or nothing' },
  },
  truncate: { index: 'number' },
  ack: { term: 'number', index: 'number' },
  commit: { term: 'number', index: 'number', entryTerm: 'number' },
  apply: { index: 'number', command: 'string' },
  install: { index: 'number', term: 'number', last: 'number' },
  config: { index: 'number', voters: 'names', outgoing: 'names' },
};
const wanted = new Map(Object.entries(fields).map(([kind, of]) => [kind, Object.entries(of)]));

export const traceKinds: readonly string[] = Object.keys(fields);

/** The mistake in a line that claims to be one of these; undefined if it is right. */
export function traceProblem(value: Readonly<Record<string, unknown>>): string | undefined {
  const needed = wanted.get(value.raft as string);
  if (needed === undefined) return `"raft" is one of ${traceKinds.join(', ')}`;
  for (const [field, kind] of needed) {
    const content = value[field];
    // The frequent ones first: a log may have a million lines.
    const fits =
      kind === 'number'
        ? Number.isSafeInteger(content) && (content as number) >= 0
        : kind === 'string'
          ? typeof content === 'string'
          : kind === 'name'
            ? content === null || typeof content === 'string'
            : (content === undefined && kind === 'names or nothing') ||
              (Array.isArray(content) && content.every((name) => typeof name === 'string'));
    if (!fits) {
      const instead = content === undefined ? 'is missing' : `is ${JSON.stringify(content, withoutNested)}`;
      return `"${field}" ${instead}, and has to be ${described[kind]}`;
    }
  }
  return undefined;
}

/** `JSON.stringify` overflows the stack on a deeply nested value. */
function withoutNested(key: string, value: unknown): unknown {
  return key !== '' && typeof value === 'object' && value !== null ? '…' : value;
}

const described = {
  number: 'a whole number from 0 on',
  string: 'text',
  name: 'the name of a node, or null',
  names: 'a list of names of nodes',
  'names or nothing': 'a list of names of nodes, or left out',
} as const;

const mark = '{"raft":';
/** The lab writes it into a node's log before each start. */
export const incarnationMark = '--- life ';

/**
 * The lines among all that a node printed, as its log keeps them, with the time before each. A line that was
 * cut short by the node's end is none.
 * @param onProblem told of lines that are not as `docs/trace.md` words them
 */
export function readTrace(log: string, onProblem?: (at: number, problem: string) => void): TraceEvent[] {
  const traceLines: TraceEvent[] = [];
  let at = 0;
  let timeNs = 0;
  let stamp = '';
  let begins = -1;
  for (let from = 0; from < log.length;) {
    const end = log.indexOf('\n', from);
    const to = end < 0 ? log.length : end;
    at += 1;
    // Searching again from each line before the mark would take quadratic time.
    if (begins < from) begins = log.indexOf(mark, from);
    // None is left.
    if (begins < 0) break;
    if (begins < to) {
      // Lines that came together have the same.
      if (!log.startsWith(stamp, from) || begins !== from + stamp.length) {
        stamp = log.slice(from, begins);
        timeNs = Math.round(Number.parseFloat(stamp) * 1e9) || 0;
      }
      const line = objectIn(log.slice(begins, to));
      const problem = line !== undefined ? traceProblem(line) : isCutShort(log, to) ? undefined : mixed;
      if (problem !== undefined) onProblem?.(at, problem);
      else if (line !== undefined) traceLines.push({ line: line as unknown as TraceLine, at, timeNs });
    }
    from = to + 1;
  }
  return traceLines;
}

/** A failed parse costs an exception, and a log may have a million lines that only begin like JSON. */
function objectIn(text: string): Record<string, unknown> | undefined {
  return text.trimEnd().endsWith('}') ? (parseJson(text) as Record<string, unknown> | undefined) : undefined;
}

const mixed = 'it is no JSON; perhaps two threads print at once, and their lines are mixed';

/** Whether the line that ends at `to` is the last one of an incarnation. */
function isCutShort(log: string, to: number): boolean {
  const end = log.indexOf('\n', to + 1);
  const next = log.slice(to + 1, end < 0 ? log.length : end);
  return next === '' || next.includes(incarnationMark);
}
