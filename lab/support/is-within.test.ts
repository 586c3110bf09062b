import { expect, test } from '@jest/globals';
import { isWithin } from './is-within.ts';

test.each([
  ['/data', '/data', true],
  ['/data/wal', '/data', true],
  ['/database', '/data', false],
  ['/', '/data', false],
  ['/data', '/', true],
  ['/', '/', true],
])('whether %s is within %s: %s', (path, folder, expected) => expect(isWithin(path, folder)).toBe(expected));
