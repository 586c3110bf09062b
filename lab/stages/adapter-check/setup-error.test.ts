import { expect, test } from '@jest/globals';
import { SetupError } from './setup-error.ts';

test('a panic in the middle of a long output is quoted with its line', () => {
  const trace = `panic: nil map\n\ngoroutine 1 [running]:\nmain.set()\n\t/kv/store.go:12 +0x1\n`;
  const output = 'starting\n'.repeat(10) + trace + 'main.serve()\n\t/kv/main.go:3 +0x1\n'.repeat(10);
  expect(new SetupError('exited', [], { node: 'n1', output }).message).toMatch(/nil map\n.*store\.go:12/);
});
