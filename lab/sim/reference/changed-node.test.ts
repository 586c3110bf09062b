import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { variants as implemented } from '@raft-lab/node/variants/variants.ts';
import { variants } from '../../support/variants.ts';
import { changedNode } from './changed-node.ts';

test('variants.json lists every implemented variant', () => {
  expect(variants.map(({ name }) => name)).toEqual(Object.keys(implemented));
});

test('docs/evidence/variants.md has a row for every variant', () => {
  const page = readFileSync(new URL('../../../docs/evidence/variants.md', import.meta.url), 'utf8');
  const rows = [...page.matchAll(/^\| `(.+?)` +\| (.+?) +\|$/gm)].map(([, name, does]) => [name, does]);
  expect(rows).toEqual(variants.map(({ name, does }) => [name, does]));
});

test.each([
  { variant: 'no-prevote' },
  { variant: 'no-pre-vote,' },
  { variant: 'toString' },
  { variant: 'no-pre-vote', mutant: 'votes-twice' },
])('%j is a usage error', (flags) => {
  expect(() => changedNode(flags)).toThrow(expect.objectContaining({ code: 'usage' }));
});
