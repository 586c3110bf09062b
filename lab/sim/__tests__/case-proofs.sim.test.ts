/** What the screen of a failed test case claims, and how it proves that. */
import { expect, test } from '@jest/globals';
import { describeRule } from '../../check/rules/rules.ts';
import { casesWithoutCrashPoints, selectCases } from '../../conformance/cases/all-cases.ts';
import { isDeviation } from '../../conformance/fixture/case-result.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { flawsOfProof } from '../testdata/proof-flaws.ts';
import { concludedCases } from '../../conformance/testdata/concluded.ts';
import { screenOf } from '../../stages/findings.ts';

async function caseScreenOf(mutant: string, name: string) {
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed(mutant),
    cases: selectCases(name),
  });
  return screenOf(concludedCases(results));
}

test('a node without a lease is told the rule that it violated, and nothing about a lease', async () => {
  const screen = await caseScreenOf('stale-reads', 'sleeper-reads-nothing-old');
  expect(screen?.facts).toContainEqual(['rule', describeRule('reads-need-round')]);
  expect(JSON.stringify(screen)).not.toContain('lease');
});

test('the proof of a retry that took effect twice has the id of its first attempt', async () => {
  const screen = await caseScreenOf('applies-twice', 'sessions-are-replicated');
  const keys = screen?.steps?.filter(({ isKey }) => isKey === true).map(({ text }) => text);
  expect(keys).toContainEqual(expect.stringContaining('[x = once (request c1/1), x = two]'));
});

test('no earlier request is shown beside the response to a later one', async () => {
  const screen = await caseScreenOf('early-ack', 'write-waits-for-majority');
  expect(screen?.steps?.filter(({ isInput }) => isInput === true).map(({ text }) => text)).toEqual([
    'client → n1  PUT x = one',
  ]);
});

// Each of these fails many test cases, of which most are about something else.
test.each([
  'always-truncates',
  'early-ack',
  'never-rejects',
  'forgets-term',
  'stale-reads',
  'elected-by-half',
  'swaps-voters-at-once',
  'applies-before-restoring',
])('every failure of %s has a proof', async (name) => {
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed(name),
    cases: casesWithoutCrashPoints,
  });
  expect(results.filter(isDeviation)).not.toEqual([]);
  expect(results.flatMap(flawsOfProof)).toEqual([]);
});

test('a failure names the transcript lines that prove it', async () => {
  const [result] = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed('votes-twice'),
    cases: selectCases('one-vote'),
  });
  const { transcript = [], events = [] } = result?.evidence[0] ?? {};
  const lines = events.map((at) => transcript[at]?.says);
  expect(lines.filter((says) => says?.includes('RequestVote')).length).toBeGreaterThanOrEqual(2);
});
