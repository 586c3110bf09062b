import { expect, test } from '@jest/globals';
import { unsupportedDesignIn } from './unsupported-design.ts';

const frames = {
  reflect: 'reflect.Value.Call({0x1, 0x2})\n\t/go/src/reflect/value.go:365 +0xb9',
  service: 'main.student.start({0x1})\n\t/home/a b/src/raft-lab-node/student.go:25 +0x1',
  translation: '6.5840/labrpc.number(...)\n\t6.5840/labrpc/fields.go:134',
  call: '6.5840/labrpc.(*ClientEnd).Call(0x0)\n\t6.5840/labrpc/client_end.go:47 +0x1',
  encoding: '6.5840/labrpc.packed({0x1})\n\t6.5840/labrpc/gob.go:46 +0x1',
  lock: '6.5840/raft-lab-node/sync.(*Mutex).Lock(0x0)\n\t6.5840/raft-lab-node/sync/sync.go:30 +0x1',
  student: '6.5840/raft1.(*Raft).Start(0x1)\n\t6.5840/raft1/raft.go:88 +0x1',
  other: 'main.main()\n\t/raft-lab/examples/go/main.go:8 +0x1',
};

test.each<[(keyof typeof frames)[], boolean]>([
  [['reflect', 'service'], true],
  [['reflect', 'translation', 'call', 'student'], true],
  [['student', 'reflect', 'service'], false],
  [['call', 'student'], false],
  [['reflect', 'encoding', 'call', 'student'], false],
  [['lock', 'student', 'reflect', 'service'], false],
  [['reflect', 'other'], false],
  [['reflect'], false],
])('a panic in %j is the bridge’s: %s', (names, expected) => {
  const stack = names.map((name) => frames[name]).join('\n');
  const output = `a print\npanic: oops\n\ngoroutine 1 [running]:\n${stack}\n\ngoroutine 2 [select]:\n${frames.service}\n`;
  expect(unsupportedDesignIn(output) !== undefined).toBe(expected);
});
