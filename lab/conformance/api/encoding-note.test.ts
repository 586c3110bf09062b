import { expect, test } from '@jest/globals';
import { numberedSteps } from '../../results/report/failure-screen.ts';
import { withEncodingNote } from './encoding-note.ts';

const screen = { headline: 'a stale read', steps: numberedSteps(['n1 GET /kv/k']), links: [] };

test.each([
  ['store.yaml', [['note', expect.stringContaining('vqaZ2d1qv')]]],
  ['adapter.ts', undefined],
  [undefined, undefined],
])('a failure explains the encoding only for a YAML adapter: %s', (adapter, facts) => {
  expect(withEncodingNote(screen, adapter === undefined ? {} : { adapter }).facts).toEqual(facts);
});
