import { expect, test } from '@jest/globals';
import { firstCause, usage } from './lab-error.ts';

test('a failed cleanup does not hide the error that came before it', () => {
  const first = usage('first');
  const twice = new SuppressedError(new Error('third'), new SuppressedError(new Error('second'), first));
  expect(firstCause(twice)).toBe(first);
  expect(firstCause(first)).toBe(first);
});
