import { expect, test } from '@jest/globals';
import { linesIn } from './stack-lines.ts';

// A pattern that takes quadratic time would need hours.
test('finds a line behind a very long printed word', () => {
  const stack = `${'x'.repeat(4_000_000)}\n  File "/node/raft.py", line 12`;
  expect(linesIn(stack, [{ path: 'raft.py', text: '' }])).toEqual([{ file: 'raft.py', line: 12 }]);
});
