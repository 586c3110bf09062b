import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { findException } from './find-exception.ts';

/** Returns the real output of a small faulty program. */
const printed = (name: string): string =>
  readFileSync(new URL(`testdata/exceptions/${name}.log`, import.meta.url), 'utf8');
const stamped = (text: string): string => text.replaceAll(/^/gm, '    1.250 s  ');

test.each([
  ['python-thread', "KeyError: 'candidateId'", '/src/raft.py:3', 'on_request_vote'],
  ['python-library', 'json.decoder.JSONDecodeError: Expecting', '/src/raft.py:5', 'parse'],
  ['python-syntax', 'SyntaxError: invalid syntax', '/src/broken.py:2', undefined],
  ['python-import', 'SyntaxError: invalid syntax', '/src/broken.py:2', undefined],
  ['node-uncaught', 'TypeError: Cannot read properties', '/src/raft.mts:2', 'vote'],
  ['node-syntax', 'SyntaxError [ERR_INVALID_TYPESCRIPT_SYNTAX]', '/src/broken.mts:3', undefined],
  ['node-logged', 'request failed: AssertionError', '/src/logged.mjs:4', 'vote'],
  ['go-panic', 'panic: strings: negative Repeat count', '/src/main.go:10', 'main.main'],
  ['go-handler', 'panic: assignment to entry in nil map', '/src/main.go:7', 'main.(*Raft).vote'],
  ['go-attached-stack', 'panic: restore failed', '/src/main.go:21', 'main.(*Raft).restore'],
  ['rust', 'panicked: index out of bounds', 'main.rs:3', undefined],
  ['java', 'java.lang.IndexOutOfBoundsException: Index 3', 'Node.java:3', 'Node.vote'],
  ['c-assert', "Assertion `c > 1' failed", 'raft.c:6', 'main'],
  ['c-sanitizer', 'AddressSanitizer: heap-buffer-overflow', '/src/raft.c:4', 'append'],
  ['cpp', "terminate called after throwing an instance of 'std::out_of_range': vector", undefined, undefined],
])("finds the message and the user's innermost frame in %s", (name, start, position, inFunction) => {
  const log = `n1 serves\nError: only a print\n${printed(name)}more output\n`;
  const { message, frame } = findException(log) ?? {};
  expect([message?.slice(0, start.length), frame && `${frame.file}:${frame.line}`, frame?.function]).toEqual([
    start,
    position,
    inFunction,
  ]);
  expect(findException(stamped(log))).toEqual({ ...findException(log), seconds: 1.25 });
  expect(findException(log, 'last')).toEqual(findException(log));
});

test('quotes the source line where the language prints it', () => {
  const sources = ['python-thread', 'node-syntax'].map((name) => findException(printed(name))?.frame?.source);
  expect(sources).toEqual(['candidate = request["candidateId"]', 'return 1;']);
});

test('reads a traceback in colour, between the prints of another thread', () => {
  const log = printed('python-thread').replace(
    'KeyError',
    '{"raft":"vote"}\nsent a heartbeat\n\u001b[1;35mKeyError\u001b[0m',
  );
  expect(findException(log)).toEqual(findException(printed('python-thread')));
});

test('finds the first or the last exception, and a network error only if there is no other', () => {
  const network = printed('python-thread').replace("KeyError: 'candidateId'", 'BrokenPipeError: [Errno 32]');
  const log = [network, printed('python-thread'), printed('python-library'), network].join('');
  expect(findException(log)?.message).toMatch(/^KeyError/);
  expect(findException(log, 'last')?.message).toMatch(/JSONDecodeError/);
  expect(findException(network)?.message).toMatch(/^BrokenPipeError/);
});

test('finds nothing in ordinary output, or in the stacks of a stalled node', () => {
  const stacks = 'SIGQUIT: quit\ngoroutine 1 [running]:\nmain.main()\n\t/src/main.go:3 +0x1\n';
  const threads = '"main" #1 prio=5\n   java.lang.Thread.State: WAITING\n\tat Node.main(Node.java:5)\n';
  expect(findException(`error: no leader\nmain.go:12: at term 3\n${stacks}${threads}`)).toBeUndefined();
});

test('searches both ends of a huge log', () => {
  const noise = `${'x'.repeat(99_999)}\n`.repeat(200);
  expect(findException(noise + printed('rust'))?.frame?.line).toBe(3);
  expect(findException(printed('rust') + noise)?.frame?.line).toBe(3);
});
