import { expect, test } from '@jest/globals';
import type { Input, Output, RecordedEvent, Write } from '../../../formats/recording/recording.ts';
import { locate } from '../locate.ts';

const file = 'raft.py';
const text = `class Raft:
    def __init__(self):
        self.term = 0
        for record in self.journal.records:
            if record["type"] == "term":
                self.term = record["term"]
    def status(self):
        return {"term": self.term}
    def tick(self):
        self.term += 1
        send("n2", {"term": self.term})
        self.term += 1
    def compact(self):
        self.journal.rewrite([])`;

function event(
  input: Input,
  lines: readonly number[],
  writes: Write[],
  outputs: Output[] = [],
): RecordedEvent {
  const ran = lines.map((line) => ({ file, line, depth: 0, ...(line === 5 && { held: false }) }));
  return { node: 'n1', atNs: 0, input, lines: ran, writes, outputs, prints: [] };
}

const term = (value: number, position: number): Write => ({ path: ['term'], value, position });
const start = event({ kind: 'start' }, [3, 4, 5], [term(0, 0)]);
const restored = (value: number) => event({ kind: 'start' }, [3, 4, 6], [term(0, 0), term(value, 2)]);
const send: Output = { kind: 'request', peer: 'n2', message: { type: 'RequestVote', term: 1 }, position: 1 };
const tick = (...outputs: Output[]) =>
  event({ kind: 'timer' }, [10, 11, 12], [term(1, 0), term(2, 2)], outputs);

const located = (...events: RecordedEvent[]) =>
  locate(
    { sources: [{ path: file, text }] },
    { events: events.map((each) => ({ ...each })) },
    { rule: 'term-remembered' },
    () => undefined,
  ).location;

test('a restart has lost a change only if a message followed that change', () => {
  expect(located(start, tick(send), start)).toMatchObject({
    line: 10,
    action: expect.stringContaining('lost'),
  });
  for (const events of [
    [start, tick(), start],
    [start, tick(send), restored(1)],
    [start, tick(send), restored(2)],
  ])
    expect(located(...events)?.action ?? '').not.toContain('restart');
});

test('a rewrite of the journal that dropped a saved value is a lead', () => {
  const rewrite: Output = { kind: 'disk', operation: 'rewrite', data: [], position: 0 };
  const compaction = event({ kind: 'timer' }, [14], [], [rewrite]);
  expect(located(start, tick(send), compaction, start)?.leads?.[0]).toMatchObject({ function: 'compact' });
});

test('the mark in a recovery is the assignment, and quotes no condition', () => {
  const data = { type: 'term', term: 1 };
  const saved = tick({ kind: 'disk', operation: 'append', data, position: 0 }, send);
  const after = (restart: RecordedEvent) =>
    located(start, saved, { ...restart, input: { kind: 'start', journal: [data] } });
  expect(after(restored(7))?.line).toBe(6);
  expect(after(start)).toMatchObject({ line: 5, action: expect.not.stringContaining('condition') });
});
