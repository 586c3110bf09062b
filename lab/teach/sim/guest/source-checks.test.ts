import { expect, test } from '@jest/globals';
import { findForbiddenCall } from './forbidden-calls.ts';
import { clientEvent, parseResponse } from './protocol.ts';
import { linesIn } from './stack-lines.ts';
import { describeUnboundCallback, describeUnreadField } from './source-hints.ts';

test.each([
  ['raft.py', '"""never sleep(1)\n"""\nx = "time.time()"  # sleep(1)\ntime.sleep(1)'],
  ['raft.ts', '/* await\n */\nconst x = `Date.now()`; // setTimeout(\nsetTimeout(f, 1);'],
  ['raft.go', '// go f()\n\nx := "time.Now"\ngo r.tick()'],
  ['Raft.java', '// Thread.sleep(1)\n\n\nlong t = System.nanoTime();'],
  ['src/raft.rs', "fn f<'a>(x: &'a str) {}\n// Instant::now\n\nlet t = Instant::now();"],
])('finds a call that escapes virtual time in %s, outside of comments and strings', (path, text) => {
  expect(findForbiddenCall({ path, text })).toMatchObject({ line: 4 });
  expect(findForbiddenCall({ path, text: text.slice(0, text.lastIndexOf('\n')) })).toBeUndefined();
});

test('names a field that is only assigned, and the field that was meant', () => {
  const text =
    'self.commit_index = 0\nself.commitIndex = max(self.commit_index, 1)\nstatus = {"commitIndex": 0}';
  expect(describeUnreadField([{ path: 'raft.py', text }])).toMatch(/^raft\.py:2 .* commit_index\?$/);
  expect(
    describeUnreadField([{ path: 'raft.py', text: `${text}\nprint(self.commitIndex)` }]),
  ).toBeUndefined();
});

test('reads the lines of the own files from the stacks of any language', () => {
  const sources = ['raft.py', 'raft.ts', 'src/raft.rs'].map((path) => ({ path, text: '' }));
  const stack =
    'File "/a/raft.py", line 1\nat f (file:///raft.ts?7:2:9)\nmain.rs:9\nat ./src/raft.rs:3:5\nmy-raft.py:9';
  expect(linesIn(stack, sources).map(({ line }) => line)).toEqual([1, 2, 3]);
});

test('says which field of a response is invalid', () => {
  expect(parseResponse('{"effects":[{"effect":"send","message":{}}]}')).toMatch(/^effects\.0\.to: /);
  expect(parseResponse('hello')).toContain('"hello"');
});

test('passes on the session of a request, and refuses a change without an ETag', () => {
  const request = { method: 'POST', path: '/registers/x/cas', timeoutMs: 1 } as const;
  expect(
    clientEvent({ ...request, headers: { 'Idempotency-Key': 'c/7' }, body: '{"from":null,"to":"a"}' }),
  ).toEqual({
    event: 'write',
    command: { op: 'cas', key: 'x', from: null, value: 'a', clientId: 'c', sequence: 7 },
  });
  expect(clientEvent({ ...request, method: 'PUT', path: '/membership' })).toBe('precondition-required');
});

test.each([
  ['send(peer, request, this.onVote);', true],
  ['send(peer, request, this.onVote.bind(this));', false],
  ['send(peer, request, this.onVote);\nonVote = () => {};', false],
  ['send(peer, request, () => count(peer, this.term));', false],
])('%s has an unbound callback: %s', (text, isUnbound) => {
  expect(describeUnboundCallback([{ path: 'raft.ts', text }]) !== undefined).toBe(isUnbound);
});
