import { expect, test } from '@jest/globals';
import { excerpt } from '../../support/excerpt.ts';
import { SetupError } from './setup-error.ts';

test('a panic in the middle of a long output is quoted with its line', () => {
  const trace = `panic: nil map\n\ngoroutine 1 [running]:\nmain.set()\n\t/kv/store.go:12 +0x1\n`;
  const output = 'starting\n'.repeat(10) + trace + 'main.serve()\n\t/kv/main.go:3 +0x1\n'.repeat(10);
  expect(new SetupError('exited', [], { node: 'n1', output }).message).toMatch(/nil map\n.*store\.go:12/);
});

test.each([1, 500])('a response of %i characters is shown once, although the result quotes it', (length) => {
  const body = 'Q'.repeat(length);
  const exchanges = [{ request: 'GET /kv/a', response: excerpt(`200 ${body}`) }];
  const result = `error: GET /kv/a returned 200 ${excerpt(body)}, which is wrong.`;
  const { message } = new SetupError('no-read', [{ node: 'n1', operation: 'read a', exchanges, result }]);
  expect(message.match(/GET|Q+|wrong/g)).toEqual(['GET', body.slice(0, 296), 'wrong']);
});
