/** Generates node logs of any size whose contents are hard to parse in linear time. */
import { stacksMark } from '../stacks.ts';

const stamped = (text: string): string => `    1.000 s  ${text}\n`;
/**
 * Returns a trace line with timestamp 0. With a later timestamp, the trace would seem to lag behind the
 * node's statuses, and the checker would ignore the trace as unreliable.
 */
const trace = (raft: string, fields: object): string =>
  `    0.000 s  ${JSON.stringify({ raft, ...fields })}\n`;
const vote = (term: number): string => trace('vote', { term, vote: 'n2' });
const repeated = (bytes: number, text: string): string => text.repeat(Math.ceil(bytes / text.length));

/** Concatenates `part(1)`, `part(2)` and so on, until the text has `bytes` characters. */
function numbered(bytes: number, part: (number: number) => string): string {
  const parts: string[] = [];
  for (let size = 0; size < bytes; size += parts.at(-1)?.length ?? 0) parts.push(part(parts.length + 1));
  return parts.join('');
}

/** Returns the trace lines of one entry, from append to apply. n2 is the leader. */
function entry(node: string, index: number, term: number): string {
  return [
    trace('append', { index, term, command: `put k ${index}` }),
    node === 'n2' ? '' : trace('ack', { term, index }),
    trace('commit', { term, index, entryTerm: term }),
    trace('apply', { index, command: `put k ${index}` }),
  ].join('');
}

const elected = (node: string, term: number): string =>
  vote(term) + (node === 'n2' ? trace('leader', { term }) : '');
const config = trace('config', { index: 0, voters: ['n1', 'n2', 'n3'], outgoing: [] });
/**
 * The approximate size in bytes of the trace lines of one log entry. It is a constant so that the leader and
 * the followers get the same number of entries.
 */
const entryBytes = 300;
const entries = (bytes: number, part: (index: number) => string): string =>
  Array.from({ length: Math.ceil(bytes / entryBytes) }, (_, i) => part(i + 1)).join('');

const firstTerm = (node: string): string =>
  elected(node, 1) + entries(1_000 * entryBytes, (index) => entry(node, index, 1));

/** One generator for each kind of log. Each returns a log of about `bytes` for the node n1, n2 or n3. */
export const largeLogs = {
  'debug lines before a trace line': (bytes) =>
    repeated(bytes, stamped('{"level":"debug","msg":"tick"}')) + vote(1),
  'one line without an end': (bytes) => stamped(repeated(bytes, '1 ')).trimEnd(),
  'lines without a time': (bytes) => repeated(bytes, 'tick\n') + vote(1),
  'near misses of trace lines': (bytes) =>
    repeated(bytes, stamped('{"raft" {"raft":"vote","term":')) + vote(1),
  goroutines: (bytes) =>
    stamped(stacksMark) +
    numbered(bytes, (n) =>
      [`goroutine ${n} [select]:`, 'main.f()', `\t/src/raft.go:${n % 100}`, ''].map(stamped).join(''),
    ),
  'near misses of stacks': (bytes) =>
    stamped(stacksMark) +
    stamped(repeated(bytes / 2, 'goroutine 1 \r')) +
    stamped(repeated(bytes / 2, '\tat f\r')),
  'a long goroutine state': (bytes) =>
    stamped(stacksMark) +
    [1, 2]
      .map((n) => `goroutine ${n} [select ${repeated(bytes / 2, '1')}]:\n\t/src/raft.go:${n}\n\n`)
      .join(''),
  'a trace of one term': (bytes, node) => elected(node, 1) + entries(bytes, (index) => entry(node, index, 1)),
  'a trace with a leader per 1,000 entries': (bytes, node) =>
    entries(bytes, (index) => {
      const term = Math.ceil(index / 1_000);
      return (index % 1_000 === 1 ? elected(node, term) : '') + entry(node, index, term);
    }),
  'a trace of failed elections': (bytes, node) => firstTerm(node) + numbered(bytes, (n) => vote(n + 1)),
  'a trace that repeats its vote': (bytes, node) => firstTerm(node) + repeated(bytes, vote(2)),
  'a trace that repeats its configuration': (bytes, node) =>
    elected(node, 1) + entries(bytes / 1.3, (index) => config + entry(node, index, 1)),
} satisfies Record<string, (bytes: number, node: string) => string>;
