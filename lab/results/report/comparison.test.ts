/** Every report of a run shows its expected failures, and explains only the new ones. */
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { verdictHeadline } from '../../stages/stage-lines.ts';
import { headline } from './headline.ts';
import { describe, expect, test } from '@jest/globals';
import { withExpectedFailures } from '../../check/expected/compare-run.ts';
import { judge } from '../../check/verdict.ts';
import { runReport } from '../../stages/check-run.ts';
import { findingsIn } from '../../stages/findings.ts';
import { runResult } from '../../stages/run-result.ts';
import { toMarkdown } from '../../stages/stage-reports.ts';
import { runJunit } from '../../stages/testdata/ci-reports.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { renderHtml } from './html.ts';
import { renderResults } from './results.ts';
import { smallRun, smallRunInfo as info } from './testdata/small-run.ts';
import { terminalText } from './testdata/terminal-text.ts';

const reason = 'Reads are served by followers';
const stale = judge(smallRun({ stale: true }));
const accepting = (property: string) =>
  withExpectedFailures(stale, { file: 'known.yaml', entries: [{ property, reason }] });
const accepted = accepting('linearizable');
const results = renderResults(accepted, info);

const markdownOf = (...run: Parameters<typeof runResult>): string =>
  toMarkdown(info.node, runReport(runResult(...run))[0]);

test.each([
  ['the terminal', terminalText(accepted, info)],
  ['report.html', renderHtml(accepted, results, info)],
  ['results.json', JSON.stringify(results)],
  ['junit.xml', runJunit(accepted, info)],
  ['summary.md', markdownOf(accepted, info)],
])('%s gives the reason of an expected failure', (_, text) => {
  expect(text).toContain(reason);
});

describe('a run with a stale read and a lost write', () => {
  const at = (from: number, key: string) => ({ process: from, key, from, to: from + 5 });
  const run = new RunBuilder()
    .allUp(0)
    .observe(1, { f: 'setup', value: { hasAdapter: true, declares: [] } })
    .write('a', at(10, 'x'))
    .read(null, at(20, 'x'))
    .write('b', at(30, 'y'))
    .read(null, at(110, 'y'))
    .readBack(100, 150, 'n1');
  const whole = judge(run.build());

  test('has a finding for each, and that of the stale read names the declaration', () => {
    const screens = findingsIn(runResult(whole, info)).map(({ screen }) => screen);
    expect(screens.map((screen) => screen.headline)).toEqual([
      expect.stringMatching(/lost/),
      expect.stringMatching(/no value/),
    ]);
    expect(screens.map(({ facts }) => String(facts).includes('localReads'))).toEqual([false, true]);
  });

  test('says in the headline of a pass that an entry without a harm has hidden the loss', () => {
    const { comparison } = withExpectedFailures(whole, {
      file: '',
      entries: [{ property: 'linearizable', reason }],
    });
    const stage = { name: 'search', ms: 0, summary: '', checks: [], comparison, evidence: undefined };
    expect(verdictHeadline({ exitCode: 0, stages: [stage], findings: [], screen: undefined })).toMatch(
      /DATA WAS LOST/,
    );
    expect(headline({ ...whole, verdict: 'pass', ...(comparison && { comparison }) }).en).toMatch(
      /DATA WAS LOST/,
    );
  });
});

test('results.json keeps the verdict, and junit.xml has no failure', () => {
  expect(results).toMatchObject({ verdict: 'fail', exitCode: 1 });
  expect(runJunit(stale, info)).toContain('<failure');
  expect(runJunit(accepted, info)).not.toContain('<failure');
});

test('summary.md has the steps of a new failure, and escapes the text of a node', () => {
  const text = markdownOf(accepting('alive'), {
    ...info,
    notes: ['n1 printed <b>*this*</b>\n# and this'],
  });
  expectGolden(text, new URL('testdata/summary-markdown.txt', import.meta.url));
});
