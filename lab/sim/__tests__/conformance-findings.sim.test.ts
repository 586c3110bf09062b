/** The rule that a bug violates is listed first, and no bug hides another. */
import { expect, test } from '@jest/globals';
import { allCases, selectCases } from '../../conformance/cases/all-cases.ts';
import { findingsOf } from '../../conformance/fixture/findings.ts';
import { exitCodeOfCases } from '../../conformance/fixture/suite-result.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { withBugs } from '../testdata/with-bugs.ts';

/** The test cases that the mutants below fail. The whole suite would take too long. */
const names = [
  ...['one-vote', 'vote-survives-restart', 'term-survives-restart', 'newer-last-term-wins'],
  ...['late-append-deletes-nothing', 'log-survives-restart', 'cut-short-write-harms-nothing', 'gap-refused'],
  ...['write-waits-for-majority', 'two-of-five-commit-nothing', 'own-copy-waits-for-disk'],
  ...['late-commit-is-applied', 'no-read-before-own-entry'],
];
const cases = allCases.filter(({ name }) => names.includes(name));

async function findingsIn(...bugs: readonly string[]) {
  return findingsOf(await runCasesInVirtualTime({ seed: 1, cases, mutant: withBugs(...bugs) }));
}

test.each([
  ['votes-twice', 'one-vote-a-term', 'one-vote'],
  ['forgets-term', 'term-remembered', 'term-survives-restart'],
  ['always-truncates', 'truncates-conflicts-only', 'late-append-deletes-nothing'],
  ['early-ack', 'answered-when-committed', 'write-waits-for-majority'],
  ['commits-what-anyone-holds', 'committed-on-quorum', 'two-of-five-commit-nothing'],
])('%s fails several test cases, and its first finding is %s', async (bug, rule, name) => {
  const findings = await findingsIn(bug);
  expect(findings[0]).toMatchObject({ clearest: { rule, testCase: { name } } });
  expect(findings.flatMap(({ clearest, others }) => [clearest, ...others]).length).toBeGreaterThan(1);
});

test.each([
  ['votes-twice', 'always-truncates', ['one-vote-a-term', 'truncates-conflicts-only']],
  ['votes-for-any-log', 'forgets-log', ['log-remembered', 'votes-for-newer-logs']],
  ['votes-twice', 'leaves-gaps', ['agrees-before-appending', 'one-vote-a-term']],
])('%s and %s are both listed', async (one, other, rules) => {
  const findings = await findingsIn(one, other);
  expect(findings.map(({ clearest }) => clearest.rule)).toEqual(expect.arrayContaining(rules));
});

test('a refused vote stops progress, and is a liveness failure', async () => {
  const results = await runCasesInVirtualTime({
    seed: 1,
    cases: selectCases('newer-log-gets-vote'),
    mutant: withBugs('compares-logs-by-length'),
  });
  expect(findingsOf(results)).toMatchObject([{ symptom: 'votes-for-newer-logs', severity: 'progress' }]);
  expect(exitCodeOfCases(results)).toBe(2);
});
