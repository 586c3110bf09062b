import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { renderHtml } from './html.ts';
import { renderResults } from './results.ts';
import { interruptedNote, type RunInfo } from './run-info.ts';
import { smallRun, smallRunInfo } from './testdata/small-run.ts';
import { terminalText } from './testdata/terminal-text.ts';
import { rowsOf } from './wrapped.ts';

const whole = judge(smallRun({ stale: false }));
const properties = whole.properties.filter(({ outcome }) => outcome === 'passed');
const passed: Judgement = { ...whole, properties, verdict: 'pass', exitCode: 0 };
const notes = Array.from({ length: 12 }, (_, at) => `Note ${at}${' is long'.repeat(30)}.`);

function shown(judgement: Judgement, more: Partial<RunInfo>) {
  const info = { ...smallRunInfo, ...more };
  const results = renderResults(judgement, info);
  const text = terminalText(judgement, info).trimEnd();
  return { text, rows: rowsOf(text, 100).length, html: renderHtml(judgement, results, info), results };
}

test('a pass says what held and what was not tested', () => {
  expectGolden(`${shown(passed, {}).text}\n`, new URL('testdata/pass.golden.txt', import.meta.url));
});

test('a pass leaves four of 20 lines to the start of its command, and the rest to the report', () => {
  const additions = ['Add this:', '', 'cas:', '  mismatch: 409'];
  const { rows, html } = shown(passed, { notes, additions, directory: 'folder/'.repeat(20) });
  expect(rows).toBeLessThanOrEqual(16);
  for (const text of [...notes, ...additions]) expect(html).toContain(text);
});

test('an interrupt leaves three of 10 lines to the signal and to make', () => {
  expect(shown(whole, { notes: [...notes, interruptedNote], isInterrupted: true }).rows).toBeLessThanOrEqual(
    7,
  );
});

test.each([
  ['info', true],
  ['ok', false],
] as const)('if the last write ends with %s, an interrupt reports an outage: %s', (outcome, isReported) => {
  const run = new RunBuilder()
    .phase(0, 'faults')
    .write('a', { process: 0, from: 1_000, to: 2_000, outcome: 'info' })
    .write('b', { process: 1, from: 146_000, to: 147_000, outcome })
    .phase(148_000, 'stop');
  const { text, results } = shown(judge(run.build()), { notes: [interruptedNote], isInterrupted: true });
  for (const each of [text, results.headline]) expect(each.includes('147 s')).toBe(isReported);
});
