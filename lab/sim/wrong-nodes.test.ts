import { expect, test } from '@jest/globals';
import { mutationsByTheme } from '@raft-lab/node/mutants/mutants.ts';
import listed from '../support/mutants.json' with { type: 'json' };

test('the list of mutants has each wrong node, by theme', () => {
  const names = (themes: Readonly<Record<string, object>>): unknown[] =>
    Object.entries(themes).map(([theme, mutations]) => [theme, Object.keys(mutations)]);
  expect(names(listed)).toEqual(names(mutationsByTheme));
});
