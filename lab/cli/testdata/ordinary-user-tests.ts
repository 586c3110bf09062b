import { join } from 'node:path';
import { afterAll, beforeAll } from '@jest/globals';
import { storedCases, verifyCases } from '../../conformance/testdata/stored-cases.ts';
import { shellWord } from '../../support/shell-word.ts';
import { OrdinaryUser } from './ordinary-user.ts';

export let user: OrdinaryUser;
beforeAll(() => {
  user = new OrdinaryUser();
});
afterAll(() => user[Symbol.dispose]());

/** Runs test cases on real processes. `variables` are assignments to put before the command. */
export async function runCases(flags: readonly string[], variables = '') {
  const out = `store/cases-${crypto.randomUUID()}`;
  const words = verifyCases(...flags, '--cluster', 'process', '--out', out).map(shellWord);
  const { exitCode } = await user.run(`${variables} ./raft-lab ${words.join(' ')}`);
  return { exitCode, answers: storedCases(join(user.checkout, out)) };
}
