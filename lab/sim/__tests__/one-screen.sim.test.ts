/** Real failures of mutants, found in virtual time, fit a terminal of 100 columns, and of 24 lines unless their proof is longer. */
import { expect, test } from '@jest/globals';
import { selectCases } from '../../conformance/cases/all-cases.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { renderFailure, screenLines } from '../../results/report/render-failure.ts';
import { runFailure } from '../../results/report/run-failure.ts';
import { smallRunInfo } from '../../results/report/testdata/small-run.ts';
import { recorded } from '../../explain/story/testdata/recorded.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { runCasesInVirtualTime } from '../conformance.ts';
import { simDefaults } from '../sim-plan.ts';
import { simulate } from '../sim-run.ts';
import { briefScreen, failureLinesMax } from '../../results/report/brief-screen.ts';
import { concludedCases } from '../../conformance/testdata/concluded.ts';
import { screenOf } from '../../stages/findings.ts';

function expectOneScreen(failure: FailureScreen | undefined): void {
  if (failure === undefined) throw new Error('the mutant did not fail');
  const text = renderFailure(briefScreen(failure), { lines: failureLinesMax });
  const lines = text.split('\n');
  const proof = renderFailure(briefScreen(failure), { lines: 0 });
  expect(lines.length).toBeLessThanOrEqual(Math.max(failureLinesMax, proof.split('\n').length));
  expect(lines.length).toBeLessThanOrEqual(screenLines);
  expect(lines.filter((line) => line.length > 100 || line.includes('{"raft"'))).toEqual([]);
  expect(lines.flatMap((line, at) => (/^\S|\bFAIL\b/.test(line) ? at : []))).toEqual([0]);
  expect(text).toMatch(
    /^ [ ⋮]+\d+\.\d+ s {2}\S[^]*^ {2}(?:rule|test|expected) {2}[^]*^ {2}replay {2}[^]*\.html$/m,
  );
}

test.each([
  ['votes-twice', 'one-vote'],
  ['compares-logs-by-length', '5.4.1'],
  ['always-truncates', 'late-append-deletes-nothing'],
  ['commits-earlier-terms', 'earlier-terms-not-counted'],
  ['forgets-log', 'log-survives-restart'],
  ['applies-twice', 'repeated-request-once'],
  ['installs-old-snapshots', 'old-snapshot-changes-nothing'],
  ['changes-too-early', 'change-needs-own-entry'],
])('%s in the conformance tests of %s', async (name, only) => {
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed(name),
    cases: selectCases(only),
  });
  expectOneScreen(screenOf(concludedCases(results, { report: 'store/rules/rules.html' })));
});

test.each([
  [
    'commits-beyond-what-it-knows',
    'commits-known-entries-only',
    [/n3 → n1 .* after 0 .* no entries, commit 2/, /n2 → n1 .*\[x = one, x = two\]/],
  ],
  ['votes-twice', 'one-vote', [/n2 → n1 +RequestVote/, /n3 → n1 +RequestVote/]],
  ['commits-all-that-follows', 'acknowledgement-covers-its-append', [/→ n1 .*\(delayed\)/, /PUT y = two/]],
])('%s in %s: the messages that caused the failure stay on a small screen', async (name, only, causes) => {
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed(name),
    cases: selectCases(only),
  });
  const screen = screenOf(concludedCases(results));
  const text = screen === undefined ? '' : renderFailure(screen, { lines: failureLinesMax, columns: 100 });
  for (const cause of causes) expect(text).toMatch(cause);
  expect(text.match(/^ {2}(?:expected|rule|test) /gm)).toHaveLength(1);
});

test.each([
  ['stale-reads', {}],
  ['elected-by-half', { blackBox: true, traced: true }],
])('%s in a simulated cluster', async (name, evidence) => {
  const { judgement } = await simulate({ ...simDefaults, seed: 1, ...evidence }, mutantNamed(name));
  expectOneScreen(runFailure(judgement, smallRunInfo));
});

test('early-ack in a recorded run of real processes', async () => {
  expectOneScreen(runFailure(await recorded('real-early-ack'), smallRunInfo));
});
