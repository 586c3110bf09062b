/** Expected failures in the conformance tests, against mutants in virtual time. */
import { expect, test } from '@jest/globals';
import type { ExpectedFailures, FailureId } from '../../check/expected/expected-failures.ts';
import { ViolationError } from '../../check/invariants/violation.ts';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { casesJunit, concludedCases, jsonOf } from '../../conformance/testdata/concluded.ts';

const listOf = (...ids: readonly FailureId[]): ExpectedFailures => ({
  file: 'known.yaml',
  entries: ids.map((id) => ({ ...id, reason: 'known' })),
});

async function run(cases: readonly TestCase[], expected: ExpectedFailures, mutant?: string) {
  const options = {
    seed: 1,
    cases,
    expected,
    mutant: mutant === undefined ? undefined : mutantNamed(mutant),
  };
  const results = await runCasesInVirtualTime(options);
  return { results, comparison: concludedCases(results, { expected }).comparison };
}

const oneVote = { case: 'one-vote', rule: 'one-vote-a-term' } as const;

test('a listed test case fails as expected, and the stored result still says so', async () => {
  const { results } = await run(selectCases('one-vote'), listOf(oneVote), 'votes-twice');
  expect(jsonOf(concludedCases(results, { expected: listOf(oneVote) }))).toMatchObject({
    exitCode: 1,
    answers: [{ outcome: 'broken' }],
    findings: [],
    expectedFailures: { exitCode: 0, expected: [oneVote], unexpected: [] },
  });
  expect(casesJunit(results, listOf(oneVote))).toContain('failures="0" errors="0" skipped="1"');
});

test('a test case that is not listed fails the job, although it fails on a listed rule', async () => {
  const { comparison } = await run(selectCases('one-vote-a-term'), listOf(oneVote), 'votes-twice');
  expect(comparison).toMatchObject({ exitCode: 1, expected: [oneVote] });
});

test('a crash in a listed test case is a new failure', async () => {
  const list = listOf({ case: 'gap-refused', rule: 'agrees-before-appending' });
  const { comparison } = await run(selectCases('gap-refused'), list, 'leaves-gaps');
  expect(comparison).toMatchObject({ exitCode: 1, unexpected: [{ rule: 'runs-on' }] });
});

test('only an entry that ran is reported as no longer failing', async () => {
  const notRun = [
    { case: 'gap-refused', rule: 'agrees-before-appending' },
    { rule: 'one-vote-a-term' },
  ] as const;
  const { comparison } = await run(
    selectCases('one-vote'),
    listOf(oneVote, ...notRun, { property: 'alive' }),
  );
  expect(comparison).toMatchObject({ exitCode: 0, noLongerFailing: [oneVote] });
});

/** Returns the test case `one-vote`, whose first attempts are stopped by a violation of `terms-grow`. */
function stoppedInFirst(attempts: number): TestCase[] {
  let left = attempts;
  return selectCases('one-vote').map((testCase) => ({
    ...testCase,
    run: (harness) =>
      (left -= 1) < 0
        ? testCase.run(harness)
        : Promise.reject(
            new ViolationError({ rule: 'terms-grow', node: 'n1', message: 'n1 lowered its term' }),
          ),
  }));
}

test.each([
  ['passes on a correct node', 2, undefined, { exitCode: 0, expected: [{ rule: 'terms-grow' }] }],
  ['finds the bug behind it', 2, 'votes-twice', { exitCode: 1, unexpected: [oneVote] }],
  [
    'fails if it never gets further',
    Infinity,
    undefined,
    { exitCode: 1, unexpected: [{ isCutShort: true }] },
  ],
])('a test case that an accepted rule cuts short %s', async (_, attempts, mutant, outcome) => {
  const { comparison } = await run(stoppedInFirst(attempts), listOf({ rule: 'terms-grow' }), mutant);
  expect(comparison).toMatchObject(outcome);
});
