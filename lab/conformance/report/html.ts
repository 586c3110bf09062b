/** Renders the conformance results as an HTML page. Each failure has its transcript, as a diagram and as text. */
import { describeExamined } from '../../support/check-outcome.ts';
import { diagramCss } from '../../results/diagram/colours.ts';
import { renderKey, keyCss } from '../../results/diagram/key.ts';
import { escaped } from '../../support/escape.ts';
import { htmlPage } from '../../results/report/html-page.ts';
import { failedCases, exitCodeOf, type FuzzSummary } from '../runner/suite-result.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import {
  describeCaseFailure,
  describeFuzzFailure,
  diskFuzzCaseName,
  fuzzCaseName,
  type FailureDescription,
} from './describe-failure.ts';
import type { TestResult } from '../runner/test-result.ts';
import { renderSequenceDiagram } from './sequence-diagram.ts';
import { renderTranscript } from './render-results.ts';
import { skippedCases, type SkippedCases } from '../runner/skipped-cases.ts';

const css = [
  'main{max-width:60rem;margin:auto;padding:1rem}',
  'h1{font-size:1.5rem}h2{font-size:1.1rem;margin:0}',
  'section{border:1px solid var(--line);border-left:4px solid var(--failed);border-radius:6px;padding:1rem;margin:1rem 0;overflow-x:auto}',
  'dl{display:grid;grid-template-columns:max-content 1fr;gap:.2rem 1rem}dt{color:var(--soft)}dd{margin:0}',
  'pre{font-size:12px;overflow-x:auto}table{border-collapse:collapse;width:100%}td{padding:.15rem .6rem .15rem 0;vertical-align:top}',
  'section.skip{border-left-color:var(--undecided)}.open{color:var(--undecided);font-weight:600;white-space:nowrap}',
  '.failed{color:var(--failed)}svg{max-width:100%;height:auto}',
].join('\n');

export function resultsPage(results: readonly TestResult[], node: string, fuzz?: FuzzSummary): string {
  const failed = failedCases(results);
  const failure = fuzz?.failure;
  const failures = [
    ...failed.map(describeCaseFailure),
    ...(failure === undefined ? [] : [describeFuzzFailure(failure)]),
  ];
  const passed = results.filter(({ outcome }) => outcome === 'passed').length;
  const skips = [...skippedCases(results), ...fuzzSkips(fuzz)];
  return htmlPage(`Raft conformance tests: ${node}`, [diagramCss, keyCss, css].join('\n'), [
    '<main>',
    `<h1>${headlineOf(results, fuzz, skips)}</h1>`,
    `<p class="soft">${escaped(node)}: one real node with simulated peers. ${passed} of ${results.length} test cases passed.</p>`,
    ...(fuzz !== undefined && 'examined' in fuzz
      ? [
          `<p class="soft">Fuzzing: ${fuzz.passed} generated scenarios passed (${describeExamined(fuzz.examined)}).</p>`,
        ]
      : []),
    ...(failures.length === 0 ? [] : [renderKey('en', ['messages'])]),
    ...failures.map(failureSection),
    ...skips.map(skipSection),
    '<table>',
    ...results.map(row),
    '</table>',
    '</main>',
  ]);
}

function fuzzSkips(fuzz: FuzzSummary | undefined): readonly SkippedCases[] {
  if (fuzz === undefined || fuzz.failure !== undefined) return [];
  return [
    ...('skipped' in fuzz ? [{ names: [fuzzCaseName], skipped: fuzz.skipped }] : []),
    ...(fuzz.skippedDiskSteps === undefined
      ? []
      : [{ names: [diskFuzzCaseName], skipped: fuzz.skippedDiskSteps }]),
  ];
}

function headlineOf(
  results: readonly TestResult[],
  fuzz: FuzzSummary | undefined,
  skips: readonly SkippedCases[],
): string {
  const failed = failedCases(results).length;
  if (failed > 0) return `${failed} ${failed === 1 ? 'test case' : 'test cases'} failed`;
  if (fuzz?.failure !== undefined) return 'Fuzzing found a violation';
  if (exitCodeOf(results, fuzz) !== 0)
    return 'Inconclusive: no violation was found, but some test cases did not complete';
  const skipped = skips.flatMap(({ names }) => names).length;
  return skipped === 0 ? 'All test cases passed' : `No violation was found; ${skipped} skipped`;
}

function skipSection({ names, skipped: { reason, remedy } }: SkippedCases): string {
  const rows = Object.entries({ reason, remedy, cases: names.join(', ') });
  return `<section class="skip"><h2>${names.length} skipped</h2>${definitions(rows)}</section>`;
}

function definitions(rows: FailureDescription['rows']): string {
  return `<dl>${rows.map(([label, text]) => `<dt>${label}</dt><dd>${escaped(text)}</dd>`).join('')}</dl>`;
}

function row(result: TestResult): string {
  const { name, source, says: description } = result.testCase;
  const [style, label, detail] = cellsOf(result);
  return `<tr><td class="${style}">${label}</td><td class="soft">${escaped(source)}</td><td>${escaped(description)}<br><small class="soft">${escaped(`${name}: ${detail}`)}</small></td></tr>`;
}

function cellsOf(result: TestResult): readonly [style: string, label: string, detail: string] {
  switch (result.outcome) {
    case 'passed':
      return ['soft', 'ok', `examined ${describeExamined(result.examined)}`];
    case 'failed':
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
