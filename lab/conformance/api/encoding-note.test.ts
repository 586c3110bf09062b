import { expect, test } from '@jest/globals';
import { encodingNotes } from './encoding-note.ts';

test.each([
  ['store.yaml', [['note', expect.stringContaining('vqaZ2d1qv')]]],
  ['adapter.ts', []],
  [undefined, []],
])('a failure explains the encoding only for a YAML adapter: %s', (adapter, facts) => {
  expect(encodingNotes(adapter === undefined ? {} : { adapter })).toEqual(facts);
});
