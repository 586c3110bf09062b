import { expect, test } from '@jest/globals';
import { mutants, type NamedMutant } from '../../support/mutants.ts';
import { measuredPower } from '../../check/notes/worth.ts';
import { unseenBy } from './out-of-reach.ts';
import { powerFigures, powerTable, type Power, type PowerRun } from './power.ts';

const mutant = (name: string): NamedMutant => ({
  name,
  theme: 'reads',
  does: `does ${name}`,
  source: 'Raft',
});
const finding = { property: 'linearizable', message: 'a stale read', atSeconds: 12.4 };
const runs = (name: string | null, ...findings: PowerRun['finding'][]): PowerRun[] =>
  findings.map((its, seed) => ({ mutant: name, seed, finding: its, isTold: name === 'one' && its === null }));
const powers: readonly Power[] = [
  { mutant: 'one', runs: runs('one', finding, null, { ...finding, atSeconds: 30.2 }) },
  { mutant: 'leads-alone', runs: runs('leads-alone', null, null, null) },
  { mutant: null, runs: runs(null, null, null) },
];
const page = (all = powers): string => powerTable([mutant('one'), mutant('leads-alone')], all, 1_001);

test('tells the shares of one run and of three, over all mutants and over those that can be noticed', () => {
  expect(page()).toMatch(/\| all +\| 2 +\| 33 % +\| 50 % +\|/);
  expect(page()).toMatch(/\| that clients or a status can notice +\| 1 +\| 67 % +\| 100 % +\|/);
  expect(page()).toMatch(/\| the same, or by \[their lines]\(trace.md\) +\| 1 +\| 100 % +\| 100 % +\|/);
  expect(page()).toMatch(/\| `one` +\| does one +\| 2 of 3 +\| 1 +\| 30 +\| linearizable +\|/);
  expect(page()).toContain('The reference node ran 2 times beside them, and failed never.');
});

test('a failure of the reference is a false alarm, and a mutant that was caught is no unseen one', () => {
  const caught = powers.map((power) => ({
    ...power,
    runs: power.runs.map((run) => (run.seed === 0 ? { ...run, finding } : run)),
  }));
  expect(page(caught)).toContain('failed 1 times: a false alarm.');
  expect(page(caught)).toMatch(/\| that clients or a status can notice +\| 2 /);
});

test('the figures are data that the lab reads', () => {
  expect(JSON.parse(powerFigures(powers))).toEqual({
    one: [13, null, 31],
    'leads-alone': [null, null, null],
  });
});

test('only mutants that exist are said to be unseen, or were measured', () => {
  const names = mutants.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(Object.keys(unseenBy)));
  expect(names).toEqual(expect.arrayContaining(measuredPower.map(([name]) => name)));
});
