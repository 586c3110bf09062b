import { expect, test } from '@jest/globals';
import { mutants, type NamedMutant } from '../../lab/support/mutants.ts';
import { expectGolden } from '../../lab/support/testing/golden.ts';
import { unobservableMutants } from './out-of-reach.ts';
import { powerTable, type Power, type PowerRun } from './power-table.ts';

const mutant = (name: string): NamedMutant => ({
  name,
  theme: 'reads',
  does: `does ${name}`,
  source: 'Raft',
});
const finding = { property: 'linearizable', message: 'a stale read', atSeconds: 12.4 };
const runs = (name: string | null, ...findings: PowerRun['finding'][]): PowerRun[] =>
  findings.map((found, seed) => ({
    mutant: name,
    seed,
    finding: found,
    isTold: name === 'one' && found === null,
    needsCapture: found !== null && seed === 2,
  }));
const powers: readonly Power[] = [
  { mutant: 'one', runs: runs('one', null, null, { ...finding, atSeconds: 30.2 }) },
  { mutant: 'leads-alone', runs: runs('leads-alone', null, null, null) },
  { mutant: null, runs: runs(null, null, null) },
];
const page = (all = powers): string => powerTable([mutant('one'), mutant('leads-alone')], all, 1_001);

/**
 * Returns three cells for each row of the summary table: the number of mutants, the percentage caught by one
 * run, and the percentage caught within three runs.
 */
function summaryOf(text: string): string[][] {
  const rows = text.split('\n').filter((line) => line.includes(' % '));
  return rows.map((row) =>
    row
      .split('|')
      .slice(2, -2)
      .map((cell) => cell.trim()),
  );
}

test('computes the share caught in one run and in three: of all mutants, without capture, of observable ones, and with traces', () => {
  expect(summaryOf(page())).toEqual([
    ['2', '0 %', '50 %'],
    ['2', '0 %', ''],
    ['1', '0 %', '100 %'],
    ['1', '100 %', '100 %'],
  ]);
  expectGolden(page(), new URL('testdata/power.golden.txt', import.meta.url));
});

test('reports a failure of the reference node as a false alarm, and counts a caught mutant as observable', () => {
  const caught = powers.map((power) => ({
    ...power,
    runs: power.runs.map((run) => (run.seed === 0 ? { ...run, finding } : run)),
  }));
  expect(summaryOf(page(caught)).map(([count]) => count)).toEqual(['2', '2', '2', '2']);
  expectGolden(page(caught), new URL('testdata/false-alarm.golden.txt', import.meta.url));
});

test('counts the mutants that lose old data separately', () => {
  const listed = [{ ...mutant('one'), theme: 'retention' } as const, mutant('leads-alone')];
  const summary = summaryOf(powerTable(listed, powers, 1));
  expect([summary[0], summary.at(-1)]).toEqual([
    ['1', '0 %', '0 %'],
    ['1', '0 %', '100 %'],
  ]);
});

test('every mutant in `unobservableMutants` exists', () => {
  const names = mutants.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(Object.keys(unobservableMutants)));
});
