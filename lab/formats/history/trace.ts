/**
 * Parses traces: the events that nodes report about themselves in their logs (`docs/reference/trace.md`). Each node's
 * events are ordered, but there is no common clock that orders events across nodes.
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
  /** The 1-based line number in the node's log. */
  readonly at: number;
  /** When the lab received the line, which may be arbitrarily late. Use it only for display. */
  readonly timeNs: number;
}

/** The trace events of each node, across all its incarnations. */
export type Traces = ReadonlyMap<NodeId, readonly TraceEvent[]>;

type Fields = Readonly<Record<string, keyof typeof typeDescriptions>>;
const fields: Readonly<Record<TraceLine['raft'], Fields>> = {
  start: { term: 'number', vote: 'name', last: 'number', snapshot: 'number', snapshotTerm: 'number' },
  vote: { term: 'number', vote: 'name' },
  leader: { term: 'number' },
  append: {
    index: 'number',
    term: 'number',
    command: 'string',
    voters: 'names or nothing',
    outgoing: 'names or nothing',
  },
  truncate: { index: 'number' },
  ack: { term: 'number', index: 'number' },
  commit: { term: 'number', index: 'number', entryTerm: 'number' },
  apply: { index: 'number', command: 'string' },
  install: { index: 'number', term: 'number', last: 'number' },
  config: { index: 'number', voters: 'names', outgoing: 'names' },
};
const fieldsByKind = new Map(Object.entries(fields).map(([kind, of]) => [kind, Object.entries(of)]));

export const traceKinds: readonly string[] = Object.keys(fields);

/** Returns what is wrong with a trace line, or undefined if it is valid. */
export function traceProblem(value: Readonly<Record<string, unknown>>): string | undefined {
  const needed = fieldsByKind.get(value.raft as string);
  if (needed === undefined) return `"raft" must be one of ${traceKinds.join(', ')}`;
  for (const [field, kind] of needed) {
    const content = value[field];
    // The most frequent field types are tested first, since a log may have a million lines.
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
      return `"${field}" ${instead}, but must be ${typeDescriptions[kind]}`;
    }
  }
  return undefined;
}

/**
 * A replacer that abbreviates nested objects, because `JSON.stringify` overflows the stack on deep nesting.
 */
function withoutNested(key: string, value: unknown): unknown {
  return key !== '' && typeof value === 'object' && value !== null ? '…' : value;
}

const typeDescriptions = {
  number: 'a non-negative integer',
  string: 'a string',
  name: 'a node name or null',
  names: 'a list of node names',
  'names or nothing': 'a list of node names, or omitted',
} as const;

const mark = '{"raft":';
/** The start of the line that the lab writes to a node's log before each incarnation. */
export const incarnationMark = '--- life ';

/**
 * Extracts the trace events from a node's timestamped log. A line that was truncated by the node's exit is
 * ignored.
 * @param onProblem is called for each line that violates `docs/reference/trace.md`
 */
export function readTrace(log: string, onProblem?: (at: number, problem: string) => void): TraceEvent[] {
  const traceLines: TraceEvent[] = [];
  let at = 0;
  let timeNs = 0;
  let stamp = '';
  let markOffset = -1;
  for (let from = 0; from < log.length;) {
    const end = log.indexOf('\n', from);
    const to = end < 0 ? log.length : end;
    at += 1;
    // Reuse the offset of the next trace line until the loop has passed it. Searching again from every log
    // line would take quadratic time.
    if (markOffset < from) markOffset = log.indexOf(mark, from);
    // The log has no more trace lines.
    if (markOffset < 0) break;
    if (markOffset < to) {
      // Lines that arrived together share a timestamp, so it is parsed only when it changes.
      if (!log.startsWith(stamp, from) || markOffset !== from + stamp.length) {
        stamp = log.slice(from, markOffset);
        timeNs = Math.round(Number.parseFloat(stamp) * 1e9) || 0;
      }
      const line = objectIn(log.slice(markOffset, to));
      const problem = line !== undefined ? traceProblem(line) : isCutShort(log, to) ? undefined : notJson;
      if (problem !== undefined) onProblem?.(at, problem);
      else if (line !== undefined) traceLines.push({ line: line as unknown as TraceLine, at, timeNs });
    }
    from = to + 1;
  }
  return traceLines;
}

/**
 * Parses a JSON object, or returns undefined. The last character is checked first, because a failed parse
 * throws, and that is slow if a million lines start like JSON but are not.
 */
function objectIn(text: string): Record<string, unknown> | undefined {
  return text.trimEnd().endsWith('}') ? (parseJson(text) as Record<string, unknown> | undefined) : undefined;
}

const notJson = 'the line is not valid JSON; two threads may have printed at the same time';

/**
 * Returns whether the line that ends at offset `to` is the last one that a node's process printed. Such a
 * line may be incomplete, because the process may have exited while printing it.
 */
function isCutShort(log: string, to: number): boolean {
  const end = log.indexOf('\n', to + 1);
  const next = log.slice(to + 1, end < 0 ? log.length : end);
  return next === '' || next.includes(incarnationMark);
}
