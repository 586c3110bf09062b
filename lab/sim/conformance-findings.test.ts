/** One bug is reported as one finding, and independent bugs as separate findings. */
import { expect, test } from '@jest/globals';
import { allCases } from '../conformance/cases/all-cases.ts';
import { findingsOf } from '../conformance/runner/findings.ts';
import { runCasesInVirtualTime } from './conformance.ts';
import { withBugs } from './testdata/with-bugs.ts';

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
])('%s fails several test cases, and gets one finding under %s', async (bug, rule, name) => {
  const findings = await findingsIn(bug);
  expect(findings).toMatchObject([{ evidence: { rule, testCase: { name } } }]);
  expect(findings[0]?.others.length).toBeGreaterThan(0);
});

test.each([
  ['votes-twice', 'always-truncates', ['one-vote-a-term', 'truncates-conflicts-only']],
  // A lost log explains a wrong vote only after a restart.
  ['votes-for-any-log', 'forgets-log', ['log-remembered', 'votes-for-newer-logs']],
  // A wrong vote explains no crash.
  ['votes-twice', 'leaves-gaps', ['agrees-before-appending', 'one-vote-a-term']],
])('%s and %s stay two findings', async (one, other, rules) => {
  const findings = await findingsIn(one, other);
  expect(findings.map(({ evidence }) => evidence.rule).toSorted()).toEqual(rules);
});
