/** Renders the conformance results as an HTML page. The findings come first, and then the test cases by section. */
import { describeExamined } from '../../support/check-outcome.ts';
import { diagramCss } from '../../results/diagram/colours.ts';
import { renderKey, keyCss } from '../../results/diagram/key.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { definitions, findingCss, locationHtml } from '../../results/report/finding-html.ts';
import { htmlPage } from '../../results/report/html-page.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import { caseException, outputFile } from './case-output.ts';
import { describeFinding, type FailureDescription } from './describe-failure.ts';
import type { CrashReport, TestResult } from '../runner/test-result.ts';
import { renderSequenceDiagram } from './sequence-diagram.ts';
import { countCrashPoints, countResults } from './render-results.ts';
import { renderTranscript } from './transcript-lines.ts';
import { skippedCases, type SkippedCases } from '../runner/skipped-cases.ts';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { comparisonCss, comparisonHtml } from '../../results/report/comparison.ts';
import { expectedIn, newFindings } from '../runner/expected-results.ts';
import { groupBySection } from './sections.ts';
import { suiteHeadline } from './suite-headline.ts';

const css = [
  findingCss,
  'table{border-collapse:collapse;width:100%}td{padding:.15rem .6rem .15rem 0;vertical-align:top}',
  'section.skip{border-left-color:var(--undecided)}.open{color:var(--undecided);font-weight:600;white-space:nowrap}',
  '.calls{list-style:none;margin:.5rem 0;padding-left:.8rem;border-left:2px solid var(--line);font-size:.9rem}',
  '.cases{border-top:1px solid var(--line);padding:.5rem 0}.cases summary>*{margin-right:.6rem}.cases table{margin:.5rem 0}.cases details{margin-left:1.1rem}',
  '.cases td:first-child{width:7.5rem;padding-left:1.1rem}.cases td:last-child{overflow-wrap:anywhere}main>h2{margin:2rem 0 .5rem}',
  '.passed{color:var(--pass)}.cases .failed{font-weight:600}',
  '.failed{color:var(--failed)}svg{max-width:100%;height:auto}',
].join('\n');

/** The result of another stage, which the page shows above the test cases. */
export interface Supplement {
  /** Replaces the verdict of the test cases. */
  readonly headline: string | undefined;
  readonly body: Markup;
}

/** @param notRun how many of the selected test cases have no result */
export function resultsPage(
  results: readonly TestResult[],
  node: string,
  comparison?: Comparison,
  notRun = 0,
  supplement?: Supplement,
): string {
  const failures = newFindings(results, comparison).map((finding) => describeFinding(finding, Infinity));
  const stopped = notRun === 0 ? '' : ` The suite stopped early, and ${notRun} more did not run.`;
  return htmlPage(`Raft conformance tests: ${node}`, [diagramCss, keyCss, css, comparisonCss].join('\n'), [
    markup`<main>`,
    markup`<h1>${supplement?.headline ?? suiteHeadline(results, comparison)}</h1>`,
    markup`<p class="soft">${node}: one real node with simulated peers. Test cases: ${countResults(results, comparison)}.${stopped}</p>`,
    ...countCrashPoints(results).map((line) => markup`<p class="soft">${line}</p>`),
    supplement?.body ?? nothing,
    ...(failures.length === 0 ? [] : [renderKey('en', ['messages'])]),
    ...failures.map(failureSection),
    comparisonHtml(comparison),
    ...skippedCases(results).map(skipSection),
    ...(results.length === 0
      ? []
      : [markup`<h2>Test cases by section</h2>`, ...caseSections(results, comparison)]),
    markup`</main>`,
  ]);
}

function skipSection({ names, skipped: { reason, remedy } }: SkippedCases): Markup {
  const rows = Object.entries({ reason, remedy, cases: names.join(', ') });
  return markup`<section class="skip"><h2>${names.length} skipped</h2>${definitions(rows)}</section>`;
}

/** Lists the file operations before a crash, and highlights those that were lost or went wrong. */
function callList(crash: CrashReport | undefined, style = ''): Markup {
  const items = crash?.calls.map((call, at) => {
    const text = call
      .split(/`([^`]*)`/)
      .map((part, index) => (index % 2 === 0 ? part : markup`<code>${part}</code>`));
    return markup`<li${crash.faultyCalls.includes(at) ? markup` class="failed"` : ''}>${text}</li>`;
  });
  return items === undefined ? nothing : markup`<ul class="calls ${style}">${items}</ul>`;
}

/** The outcomes in the order in which the page lists them, and their CSS classes. */
const outcomeStyles = {
  failed: 'failed',
  inconclusive: 'open',
  hint: 'open',
  expected: 'open',
  skipped: 'open',
  passed: 'passed',
} as const;
const outcomeOrder = Object.keys(outcomeStyles);

interface CaseRow {
  readonly result: TestResult;
  readonly outcome: keyof typeof outcomeStyles;
  readonly detail: string;
}

/** Renders the sections. Those with failures come first and are open, and each lists its failures first. */
function caseSections(results: readonly TestResult[], comparison: Comparison | undefined): Markup[] {
  const rank = ({ outcome }: CaseRow): number => outcomeOrder.indexOf(outcome);
  return groupBySection(results)
    .map(({ name, cites, results: own }) => {
      const rows = own.map((result) => caseRow(result, comparison)).toSorted((a, b) => rank(a) - rank(b));
      return { name, cites, rows, hasFailed: rows[0]?.outcome === 'failed' };
    })
    .toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed))
    .map(({ name, cites, rows, hasFailed }) => {
      const counts = [...Map.groupBy(rows, ({ outcome }) => outcome)].map(
        ([outcome, { length }]) =>
          markup`<span class="${outcomeStyles[outcome]}">${length} ${outcome}</span>`,
      );
      // An open section folds its passed test cases, so that the failures of the next section are in view.
      const folded = hasFailed ? rows.filter(({ outcome }) => outcome === 'passed') : [];
      return stacked([
        markup`<details class="cases"${hasFailed ? ' open' : ''}>`,
        markup`<summary><b>${name}</b> <span class="soft">${cites}</span> ${joined(counts, ' ')}</summary>`,
        table(rows.filter((row) => !folded.includes(row))),
        folded.length === 0
          ? nothing
          : markup`<details><summary class="soft">Passed test cases</summary>${table(folded)}</details>`,
        markup`</details>`,
      ]);
    });
}

function caseRow(result: TestResult, comparison: Comparison | undefined): CaseRow {
  switch (result.outcome) {
    case 'passed':
      return { result, outcome: 'passed', detail: `examined ${describeExamined(result.examined)}` };
    case 'failed': {
      const outcome = result.testCase.isAdvice === true ? 'hint' : 'failed';
      const isExpected = expectedIn(comparison, result) !== undefined;
      return { result, outcome: isExpected ? 'expected' : outcome, detail: result.seen };
    }
    case 'inconclusive':
      return { result, outcome: 'inconclusive', detail: describeInconclusive(result) };
    case 'skipped':
      return { result, outcome: 'skipped', detail: result.skipped.reason };
  }
}

function table(rows: readonly CaseRow[]): Markup {
  return markup`<table>${stacked(rows.map(tableRow))}</table>`;
}

function tableRow({ result: { testCase, crash }, outcome, detail }: CaseRow): Markup {
  return joined([
    markup`<tr><td class="${outcomeStyles[outcome]}">${outcome}</td>`,
    markup`<td><code>${testCase.name}</code> <small class="soft">${testCase.source}</small><br>`,
    markup`${testCase.says}<br><small class="soft">${detail}</small>`,
    markup`${callList(crash, 'soft')}</td></tr>`,
  ]);
}

const unfoldedMessagesMax = 20;

function failureSection({
  name,
  title,
  rows,
  location,
  crash,
  transcript,
  output,
  isCrash,
}: FailureDescription): Markup {
  const file = outputFile('.', name);
  const messages = renderTranscript(transcript, Infinity);
  return stacked([
    markup`<section id="${name}"><code class="failed">${name}</code><h2>${title}</h2>`,
    definitions([...rows, ...caseException({ output, isCrash })]),
    locationHtml(location),
    output === undefined ? nothing : markup`<p>The node's output: <a href="${file}">${file}</a></p>`,
    callList(crash),
    renderSequenceDiagram(transcript, 'failed'),
    markup`<details${messages.length <= unfoldedMessagesMax ? ' open' : ''}><summary>All messages as text</summary>`,
    markup`<pre>${messages.join('\n')}</pre></details>`,
    markup`</section>`,
  ]);
}
