/** `make rules-power`: runs every test case against every mutant in virtual time, and writes bench/results/rules-power.md. */
import { mutants } from '../../lab/support/mutants.ts';
import { publish } from '../support/session.ts';
import { pageOf, testMutant, type FailingCases } from './conformance-table.ts';

const rows = [];
const cases: FailingCases = {};
for (const mutant of mutants) {
  const row = await testMutant(mutant);
  const [first] = row.failures;
  rows.push(row);
  cases[mutant.name] = first?.testCase.name ?? null;
  console.log(mutant.name.padEnd(32), first ? `${first.rule} (${first.testCase.name})` : 'not found');
}
publish('rules-power.json', `${JSON.stringify(cases, null, 2)}\n`);
publish('rules-power.md', pageOf(rows));
