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

test.each([
  ['Go', printed('go-library'), 'log.go', 'main.go'],
  [
    'Python',
    'Traceback (most recent call last):\n  File "/src/kv.py", line 3, in serve\n  File "/env/lib/python3.12/site-packages/raft/log.py", line 9, in load\n  File "/usr/lib/python3.12/json/decoder.py", line 5, in decode\nValueError: no value',
    'log.py',
    'kv.py',
  ],
  [
    'Node.js',
    'Error: no entry\n    at read (node:fs:1:1)\n    at load (/src/node_modules/raft/log.js:9:1)\n    at serve (/src/kv.js:3:1)',
    'log.js',
    'kv.js',
  ],
  [
    'Rust',
    "thread 'main' panicked at /home/ada/.cargo/registry/raft/log.rs:9:1:\nno entry\nstack backtrace:\n   0: kv::serve\n      at ./src/kv.rs:3:1",
    'log.rs',
    'kv.rs',
  ],
  [
    'C++',
    'ERROR: AddressSanitizer: SEGV\n    #0 0x1 in at /usr/include/c++/12/array:5\n    #1 0x2 in load /usr/include/raft/log.h:9\n    #2 0x3 in serve /src/kv.cc:3',
    'log.h',
    'kv.cc',
  ],
  [
    'Java',
    'java.lang.IllegalStateException\n\tat org.raft.Preconditions.check(Preconditions.java:5)\n\tat org.raft.Log.load(Log.java:9)\n\tat Kv.serve(Kv.java:3)',
    'Log.java',
    undefined,
  ],
])("finds a library's line that failed in %s", (_, log, failed, own) => {
  const { frame, caller } = findException(log) ?? {};
  expect([frame, caller].map((each) => each?.file.split('/').at(-1))).toEqual([failed, own]);
});

test("the frame that identifies an expected crash is the node's own", () => {
  expect(findException(printed('go-library'))?.ownFrame?.function).toBe('main.main');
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
