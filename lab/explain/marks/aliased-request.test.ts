import { expect, test } from '@jest/globals';
import type { RecordedEvent, Write } from '../../formats/recording/recording.ts';
import { aliasedRequest } from './aliased-request.ts';

const file = 'raft.go';
const truncation: Write = { path: ['items', '1'] };

/** A leader runs the body of `replicate`, then changes its log, and only then sends the request. */
function markedLine(body: readonly string[], write = truncation): number | undefined {
  const code = [
    ...['func (rf *Raft) from(next int) []Entry {', 'return rf.items[next:]', '}'],
    ...['func (rf *Raft) replicate(next int) {', 'args := Args{}', ...body, '}'],
  ];
  const ran = code.flatMap((text, at) => (/^func|^\}/.test(text) ? [] : { file, line: at + 1, depth: 0 }));
  const idle: RecordedEvent = {
    node: 'n1',
    atNs: 0,
    input: { kind: 'timer' },
    lines: [],
    writes: [],
    outputs: [],
    prints: [],
  };
  const events: RecordedEvent[] = [
    { ...idle, lines: ran },
    { ...idle, writes: [write] },
    { ...idle, outputs: [{ kind: 'request', peer: 'n2', message: { entries: [{ term: 2 }] } }] },
  ];
  return aliasedRequest({ sources: [{ file, text: code.join('\n') }], lines: 'unordered', events })?.at?.line;
}

test.each(['args.Batch = rf.items[rf.next[peer]-rf.first:]', 'args.Batch = rf.from(next)'])(
  'marks %s',
  (line) => {
    expect(markedLine([line])).toBe(6);
  },
);

test.each([
  ['args.Batch = append([]Entry{}, rf.items[next:]...)'],
  ['args.Batch = slices.Clone(rf.from(next))'],
  ['part := make([]Entry, len(rf.items[next:]))', 'copy(part, rf.items[next:])'],
  ['for _, each := range rf.items[next:] { args.add(each) }'],
  ['part := rf.items[next:]', 'copy(args.Batch, part)'],
])('does not mark %s, which is copied', (...body) => {
  expect(markedLine(body)).toBeUndefined();
});

test('does not mark a slice of a log that has only grown', () => {
  expect(markedLine(['args.Batch = rf.items[next:]'], { path: ['items', '2'], value: {} })).toBeUndefined();
});
