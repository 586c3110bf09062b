import { expect, test } from '@jest/globals';
import { variants as implemented } from '@raft-lab/node/variants/variants.ts';
import { variants } from '../support/variants.ts';
import { changedNode } from './changed-node.ts';

test('variants.json lists every implemented variant', () => {
  expect(variants.map(({ name }) => name)).toEqual(Object.keys(implemented));
});

test.each([
  { variant: 'no-prevote' },
  { variant: 'no-pre-vote,' },
  { variant: 'toString' },
  { variant: 'no-pre-vote', mutant: 'votes-twice' },
])('%j is a usage error', (flags) => {
  expect(() => changedNode(flags)).toThrow(expect.objectContaining({ code: 'usage' }));
});
