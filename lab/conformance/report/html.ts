/** Renders the conformance results as an HTML page. Each finding has its transcript, as a diagram and as text. */
import { describeExamined } from '../../support/check-outcome.ts';
import { diagramCss } from '../../results/diagram/colours.ts';
import { renderKey, keyCss } from '../../results/diagram/key.ts';
import { escaped } from '../../support/escape.ts';
import { htmlPage } from '../../results/report/html-page.ts';
import type { FuzzSummary } from '../runner/suite-result.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import { describeFinding, describeFuzzFailure, type FailureDescription } from './describe-failure.ts';
import type { TestResult } from '../runner/test-result.ts';
import { renderSequenceDiagram } from './sequence-diagram.ts';
import { renderTranscript } from './render-results.ts';
import type { SkippedCases } from '../runner/skipped-cases.ts';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { comparisonCss, comparisonHtml } from '../../results/report/comparison.ts';
import { expectedIn, newFindings } from '../runner/expected-results.ts';
import { suiteHeadline, suiteSkips } from './suite-headline.ts';

const css = [
  'main{max-width:60rem;margin:auto;padding:1rem}',
  'h1{font-size:1.5rem}h2{font-size:1.1rem;margin:0}',
  'section{border:1px solid var(--line);border-left:4px solid var(--failed);border-radius:6px;padding:1rem;margin:1rem 0;overflow-x:auto}',
  'dl{display:grid;grid-template-columns:max-content 1fr;gap:.2rem 1rem}dt{color:var(--soft)}dd{margin:0}',
  'pre{font-size:12px;overflow-x:auto}table{border-collapse:collapse;width:100%}td{padding:.15rem .6rem .15rem 0;vertical-align:top}',
  'section.skip{border-left-color:var(--undecided)}.open{color:var(--undecided);font-weight:600;white-space:nowrap}',
  '.failed{color:var(--failed)}svg{max-width:100%;height:auto}',
].join('\n');

export function resultsPage(
  results: readonly TestResult[],
  node: string,
  fuzz?: FuzzSummary,
  comparison?: Comparison,
): string {
  const failure = fuzz?.failure;
  const failures = [
    ...newFindings(results, comparison).map((finding) => describeFinding(finding, Infinity)),
    ...(failure === undefined ? [] : [describeFuzzFailure(failure)]),
  ];
  const passed = results.filter(({ outcome }) => outcome === 'passed').length;
  return htmlPage(`Raft conformance tests: ${node}`, [diagramCss, keyCss, css, comparisonCss].join('\n'), [
    '<main>',
    `<h1>${suiteHeadline(results, fuzz, comparison)}</h1>`,
    `<p class="soft">${escaped(node)}: one real node with simulated peers. ${passed} of ${results.length} test cases passed.</p>`,
    ...(fuzz !== undefined && 'examined' in fuzz
      ? [
          `<p class="soft">Fuzzing: ${fuzz.passed} generated scenarios passed (${describeExamined(fuzz.examined)}).</p>`,
        ]
      : []),
    ...(failures.length === 0 ? [] : [renderKey('en', ['messages'])]),
    ...failures.map(failureSection),
    comparisonHtml(comparison),
    ...suiteSkips(results, fuzz).map(skipSection),
    '<table>',
    ...results.map((result) => row(result, expectedIn(comparison, result) !== undefined)),
    '</table>',
    '</main>',
  ]);
}

function skipSection({ names, skipped: { reason, remedy } }: SkippedCases): string {
  const rows = Object.entries({ reason, remedy, cases: names.join(', ') });
  return `<section class="skip"><h2>${names.length} skipped</h2>${definitions(rows)}</section>`;
}

function definitions(rows: FailureDescription['rows']): string {
  return `<dl>${rows.map(([label, text]) => `<dt>${label}</dt><dd>${escaped(text)}</dd>`).join('')}</dl>`;
}

function row(result: TestResult, isExpected: boolean): string {
  const { name, source, says: description } = result.testCase;
  const [style, label, detail] = cellsOf(result, isExpected);
  return `<tr><td class="${style}">${label}</td><td class="soft">${escaped(source)}</td><td>${escaped(description)}<br><small class="soft">${escaped(`${name}: ${detail}`)}</small></td></tr>`;
}

function cellsOf(
  result: TestResult,
  isExpected: boolean,
): readonly [style: string, label: string, detail: string] {
  switch (result.outcome) {
    case 'passed':
      return ['soft', 'ok', `examined ${describeExamined(result.examined)}`];
    case 'failed':
      if (isExpected) return ['open', 'expected', result.seen];
      return ['failed', result.testCase.isAdvice === true ? 'hint' : 'failed', result.seen];
    case 'inconclusive':
      return ['open', 'inconclusive', describeInconclusive(result)];
    case 'skipped':
      return ['open', 'skipped', result.skipped.reason];
  }
}

function failureSection({ name, title, rows, transcript }: FailureDescription): string {
  return [
    `<section id="${name}"><h2>${escaped(title)}</h2>`,
    definitions(rows),
    renderSequenceDiagram(transcript, 'failed'),
    `<pre>${escaped(renderTranscript(transcript).join('\n'))}</pre></section>`,
  ].join('\n');
}
