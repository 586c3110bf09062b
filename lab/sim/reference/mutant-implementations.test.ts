import { expect, test } from '@jest/globals';
import { mutationsByTheme } from '@raft-lab/node/mutants/mutants.ts';
import listed from '../../support/mutants.json' with { type: 'json' };

test('mutants.json lists every implemented mutant under its theme', () => {
  const names = (themes: Readonly<Record<string, object>>): unknown[] =>
    Object.entries(themes).map(([theme, mutations]) => [theme, Object.keys(mutations)]);
  expect(names(listed)).toEqual(names(mutationsByTheme));
});
