import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { expectGolden } from '../../lab/support/testing/golden.ts';
import { mutants, type NamedMutant } from '../../lab/support/mutants.ts';
import { outOfReach } from './out-of-reach.ts';
import { mutantTable } from './mutant-table.ts';

const page = join(import.meta.dirname, '../results/mutants.md');

test('lists the seed of each caught mutant, and the reason for each missed one', () => {
  const mutant = (name: string): NamedMutant => ({
    name,
    theme: 'reads',
    does: `does ${name}`,
    source: 'a | b',
  });
  const caught = { seed: 12, property: 'log-matching', message: 'two logs differ', atSeconds: 1.26 };
  const text = mutantTable([mutant('one'), mutant('two'), mutant('three')], {
    mutants: [
      { mutant: 'two', caught: null, runs: 2_000 },
      { mutant: 'one', caught, runs: 13 },
    ],
    reference: { caught: null, runs: 12 },
  });
  expectGolden(text, new URL('testdata/mutants.golden.txt', import.meta.url));
});

test('reports the seed and the message if the reference node fails', () => {
  const caught = { seed: 3, property: 'alive', message: 'n1 crashed', atSeconds: 1 };
  const text = mutantTable([], { mutants: [], reference: { caught, runs: 3 } });
  expect(text).toContain(caught.message);
  expectGolden(text, new URL('testdata/reference-fails.golden.txt', import.meta.url));
});

test('every mutant in `outOfReach` exists', () => {
  const names = mutants.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(Object.keys(outOfReach)));
});

test('bench/results/mutants.md lists every mutant once', async () => {
  const text = await readFile(page, 'utf8');
  const rows = [...text.matchAll(/^\| `([a-z-]+)` /gm)].map(([, name]) => name);
  expect(rows.toSorted()).toEqual(mutants.map(({ name }) => name).toSorted());
  expect(text).not.toContain('not run');
});
