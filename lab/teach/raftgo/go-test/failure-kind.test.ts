import { expect, test } from '@jest/globals';
import { kindOfMessage } from './failure-kind.ts';

test.each([
  ['Put in minority completed with version = 2', 'safety'],
  ['Submit 3 in minority completed {}', 'safety'],
  // This test also fails if each Submit gives up early, which returns no wrong data.
  ["Dec's in minority completed; Submit returns {}", 'other'],
  ['Operations completed too slowly', 'speed'],
])('"%s" is of the kind %s', (message, kind) => {
  expect(kindOfMessage(message)).toBe(kind);
});
