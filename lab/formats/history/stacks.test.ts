import { expect, test } from '@jest/globals';
import { stacksMark, waitsIn } from './stacks.ts';

/** Returns a timestamped node log that ends with this stack dump. */
const logOf = (stacks: string): string =>
  `n1 begins\n${stacksMark}\n${stacks}`
    .split('\n')
    .map((line) => `   20.692 s  ${line}\n`)
    .join('');

const goroutine = (number: number, state: string, ...frames: readonly string[]): string =>
  [
    `goroutine ${number} gp=0x2b3f81465a40 m=nil [${state}]:`,
    'runtime.gopark(0x0?, 0x7b73cc?)',
    '\t/usr/local/go/src/runtime/proc.go:462 +0xce fp=0x2b3f815355b8',
    ...frames.flatMap((location) => ['some.function(0x0?)', `\t${location} +0x1a`]),
    'created by main.main in goroutine 1',
    '\t/home/ann/raft1/raft.go:3 +0x1a',
    '',
  ].join('\n');
const lock = '/usr/local/go/src/sync/mutex.go:46';

test('groups blocked goroutines by their line in user code, longest wait first', () => {
  const stacks = [
    'SIGQUIT: quit',
    '',
    goroutine(1, 'sync.Mutex.Lock', lock, '/home/ann/raft1/raft.go:75', '/home/ann/raft-lab-node/main.go:67'),
    goroutine(2, 'sync.Mutex.Lock', lock, '/home/ann/raft1/raft.go:75'),
    goroutine(3, 'chan send', '/home/ann/raft1/raft.go:147'),
    goroutine(4, 'semacquire, 2 minutes', lock, '/home/ann/raft1/election.go:18'),
    // These goroutines are not blocked, or are blocked outside user code.
    goroutine(5, 'sleep', '/home/ann/raft1/election.go:30'),
    goroutine(6, 'chan receive', '/home/ann/raft-lab-node/service.go:72'),
    goroutine(7, 'select', '/home/ann/go/pkg/mod/example.com/wal@v1.2.0/wal.go:9'),
  ].join('\n');
  expect(waitsIn(logOf(stacks))).toEqual([
    '1 goroutine [semacquire, 2 minutes] raft1/election.go:18',
    // The goroutine that is blocked on a channel send is listed first, because it may hold the mutex that the
    // others wait for.
    '1 goroutine [chan send] raft1/raft.go:147',
    '2 goroutines [sync.Mutex.Lock] raft1/raft.go:75',
  ]);
});

test('counts a pending labrpc call as blocked', () => {
  const call = `goroutine 8 gp=0x2 m=nil [IO wait]:\nlabrpc.(*ClientEnd).Call(0x1)\n\t/home/ann/labrpc/client_end.go:65 +0x1\nraft.ask()\n\t/home/ann/raft1/election.go:40 +0x1\n`;
  expect(waitsIn(logOf(call))).toEqual(['1 goroutine [IO wait] raft1/election.go:40']);
});

test('recognises the standard library in a program built with -trimpath', () => {
  const stacks = goroutine(1, 'sync.Mutex.Lock', 'internal/sync/mutex.go:70', 'example.com/raft/log.go:5');
  expect(waitsIn(logOf(stacks.replace('/usr/local/go/src/', '')))).toEqual([
    '1 goroutine [sync.Mutex.Lock] raft/log.go:5',
  ]);
});

test('does not confuse a user folder with a Go package of the same name', () => {
  const stacks = goroutine(1, 'sync.Mutex.Lock', lock, '/home/ann/src/log/log.go:5');
  expect(waitsIn(logOf(stacks))).toEqual(['1 goroutine [sync.Mutex.Lock] log/log.go:5']);
});

test('groups blocked Java threads by their line in user code', () => {
  const thread = (name: string, state: string, ...lines: readonly string[]): string =>
    `"${name}" #12 prio=5 nid=0x584b waiting [0x00007fa780ab2000]\n   java.lang.Thread.State: ${state}\n${lines.map((line) => `\t${line}\n`).join('')}`;
  const vote = [
    'at Node.vote(Node.java:8)',
    '- waiting to lock <0x000000069eb7df70> (a java.lang.Object)',
    'at Node$$Lambda$231/0x00007fa728150638.run(Unknown Source)',
    'at java.lang.Thread.run(java.base@17.0.15/Thread.java:840)',
  ];
  const stacks = [
    'Full thread dump OpenJDK 64-Bit Server VM (17.0.15 mixed mode, sharing):\n',
    thread('main', 'TIMED_WAITING (sleeping)', 'at Node.main(Node.java:11)'),
    thread('peer-0', 'BLOCKED (on object monitor)', ...vote),
    thread('peer-1', 'BLOCKED (on object monitor)', ...vote),
    thread(
      'applier',
      'WAITING (parking)',
      'at java.util.concurrent.ArrayBlockingQueue.put(java.base@17.0.15/ArrayBlockingQueue.java:370)',
      'at Node.apply(Node.java:6)',
      '- locked <0x000000069eb7df70> (a java.lang.Object)',
    ),
  ];
  expect(waitsIn(logOf(stacks.join('\n')))).toEqual([
    '1 thread [WAITING (parking)] Node.java:6',
    '2 threads [BLOCKED (on object monitor)] Node.java:8',
  ]);
});

test('ignores a stack dump that the lab did not request', () => {
  expect(waitsIn(`    1.000 s  ${goroutine(1, 'chan send', '/home/ann/raft.go:1')}`)).toEqual([]);
});

test('finds the stack dump in logs of earlier versions, which give another reason for the signal', () => {
  const log = logOf(goroutine(1, 'chan send', '/raft/raft.go:1'));
  const older = log.replace(stacksMark, '[raft-lab] sends SIGQUIT, since the node hung');
  expect(waitsIn(older)).toEqual(['1 goroutine [chan send] raft/raft.go:1']);
});
