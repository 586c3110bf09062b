import { expect, test } from '@jest/globals';
import { parseExitOutput } from './exit-output.ts';

const frames = (line: string): string => `${line}\n`.repeat(40);

/** Real crash output from each language, with the stack traces made longer. */
const crashes: readonly (readonly [language: string, output: string, crash: string])[] = [
  [
    'Go',
    `panic: runtime error: index out of range [5] with length 2\n\ngoroutine 19 [running]:\nmain.pick(...)\n${frames('\t/src/raft.go:3 +0x95')}exit status 2\n`,
    'panic: runtime error: index out of range [5] with length 2',
  ],
  [
    'Go, with every goroutine',
    `fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [sync.Mutex.Lock]:\n${frames('main.main()')}`,
    'fatal error: all goroutines are asleep - deadlock!',
  ],
  [
    'Java',
    `Exception in thread "main" java.lang.IllegalStateException: cannot apply entry 5\n${frames('\tat Node.main(Node.java:3)')}`,
    'Exception in thread "main" java.lang.IllegalStateException: cannot apply entry 5',
  ],
  [
    'Python',
    'Traceback (most recent call last):\n  File "raft.py", line 4, in pick\n    return log[i]\nIndexError: list index out of range\n\nThe above exception was the direct cause of the following exception:\n\nTraceback (most recent call last):\n  File "raft.py", line 6, in <module>\nRuntimeError: cannot apply entry 5\nof term 3\n',
    'RuntimeError: cannot apply entry 5',
  ],
  [
    'Rust',
    `\nthread 'main' (1842) panicked at src/main.rs:1:39:\nindex out of bounds: the len is 2 but the index is 5\nstack backtrace:\n${frames('   3: raft::pick')}note: Some details are omitted\n`,
    "thread 'main' (1842) panicked at src/main.rs:1:39: index out of bounds: the len is 2 but the index is 5",
  ],
  [
    'Node',
    `/src/raft.js:2\n  throw new RangeError('no entry 5');\n  ^\n\nRangeError: no entry 5\n${frames('    at pick (/src/raft.js:2:48)')}\nNode.js v24.1.0\n`,
    'RangeError: no entry 5',
  ],
];

test.each(crashes)('extracts the message of a crash in %s', (_, output, crash) => {
  const result = parseExitOutput(`n1 listens\n${output}`);
  expect(result.crash).toBe(crash);
  expect(result.lines.join(' ')).toContain(crash);
});

test('does not treat a caught and logged error as a crash', () => {
  const logged = 'Error: connection refused\n    at connect (raft.js:2:4)\nsleeping\ngoing down\n';
  expect(parseExitOutput(logged)).toEqual({ lines: logged.trimEnd().split('\n') });
});
