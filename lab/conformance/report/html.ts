/** Renders the conformance results as an HTML page. The findings come first, and then the test cases by section. */
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { comparisonCss, comparisonHtml } from '../../results/report/comparison.ts';
import type { FailureScreen, Row } from '../../results/report/failure-screen.ts';
import { definitions } from '../../results/report/finding-html.ts';
import { viewerPage } from '../../results/report/viewer-page.ts';
import type { ViewerLink } from '../../results/report/viewer.ts';
import { untranslated } from '../../explain/story/text.ts';
import { describeExamined } from '../../support/check-outcome.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { expectedIn, newFindings } from '../runner/expected-results.ts';
import { skippedCases, type SkippedCases } from '../runner/skipped-cases.ts';
import { exitCodeOfCases } from '../runner/suite-result.ts';
import type { TestResult } from '../runner/test-result.ts';
import { outputFile } from './case-output.ts';
import { callList, caseHeadline, caseViewer } from './case-viewer.ts';
import { describeFinding } from './describe-failure.ts';
import { countCrashPoints, countResults } from './render-results.ts';
import { groupBySection } from './sections.ts';
import { suiteHeadline } from './suite-headline.ts';

const css = [
  '.results>section{border-left:4px solid var(--failed);padding:.2rem 1rem;margin:1rem 0}.results>section h2{margin:0}',
  '.results>section.skip{border-left-color:var(--undecided)}.open{color:var(--undecided);font-weight:600;white-space:nowrap}',
  '.cases{border-top:1px solid var(--line);margin:0;padding:.5rem 0}.cases summary>*{margin-right:.6rem}.cases table{margin:.5rem 0}.cases details{margin:0 0 0 1.1rem}',
  '.cases td{border:0;vertical-align:top}.cases td:first-child{width:7.5rem;padding-left:1.1rem}.cases td:last-child{overflow-wrap:anywhere}',
  '.passed{color:var(--pass)}.cases .failed{font-weight:600}.results{padding-bottom:2rem}',
  comparisonCss,
].join('\n');

/** An unfinished node can leave every test case inconclusive, mostly for the same reason. */
const unmetShownMax = 3;

/** The result of another stage, which the page shows above the test cases. */
export interface Supplement {
  /** Replaces the verdict of the test cases. */
  readonly headline: string | undefined;
  readonly verdict: string;
  readonly body: Markup;
}

export interface PageOptions {
  /** What the terminal shows, unless the test cases have passed. */
  readonly screen?: FailureScreen | undefined;
  readonly comparison?: Comparison | undefined;
  /** How many of the selected test cases have no result. */
  readonly notRun?: number;
  readonly supplement?: Supplement | undefined;
  /** Returns the page that explains what a test case is about. */
  readonly linkOf?: ((result: TestResult) => ViewerLink | undefined) | undefined;
}

export function resultsPage(
  results: readonly TestResult[],
  node: string,
  { comparison, notRun = 0, supplement, linkOf, screen }: PageOptions = {},
): string {
  const findings = newFindings(results, comparison).map((finding) => {
    const { rows } = describeFinding(finding, Infinity);
    // The view itself says what the test case checks, and what was expected and seen.
    return {
      result: finding.evidence,
      rows: rows.filter(([label]) => !['test', 'expected', 'seen'].includes(label)),
    };
  });
  const unmet = results
    .filter((result) => isUnmet(result) && hasEvidence(result))
    // The test cases behind a failed probe all have its transcript.
    .filter(({ transcript }, at, all) => all.findIndex((other) => other.transcript === transcript) === at)
    .slice(0, unmetShownMax)
    .map((result) => ({ result, rows: [] }));
  const stopped = notRun === 0 ? '' : ` The suite stopped early, and ${notRun} more did not run.`;
  const headline = untranslated(
    supplement?.headline ?? screen?.headline ?? suiteHeadline(results, comparison),
  );
  const isPass = exitCodeOfCases(results, () => true) === 0;
  const verdict =
    supplement?.verdict ?? screen?.verdict ?? (findings.length > 0 ? 'fail' : isPass ? 'pass' : 'undecided');
  const content = [
    ...[...findings, ...unmet].map(({ result, rows }) =>
      caseSection(result, rows, linkOf?.(result), headline.en),
    ),
    markup`<div class="results">`,
    markup`<p class="soft">${node}: one real node with simulated peers. Test cases: ${countResults(results, comparison)}.${stopped}</p>`,
    ...countCrashPoints(results).map((line) => markup`<p class="soft">${line}</p>`),
    supplement?.body ?? nothing,
    comparisonHtml(comparison),
    ...skippedCases(results).map(skipSection),
    ...(results.length === 0
      ? []
      : [markup`<h2>Test cases by section</h2>`, ...caseSections(results, comparison)]),
    markup`</div>`,
  ];
  const toolbar = findings.length > 1 ? `Test cases, ${findings.length} findings` : 'Test cases';
  return viewerPage({ headline, verdict }, content, {
    title: `Raft conformance tests: ${node}`,
    toolbar,
    css,
  });
}

/** Whether the test case did not hold, although the node violated no rule. */
function isUnmet(result: TestResult): boolean {
  return result.outcome === 'inconclusive' || result.outcome === 'advice';
}

function hasEvidence(result: TestResult): boolean {
  return result.transcript.length > 0 || ('recording' in result && result.recording !== undefined);
}

function caseSection(
  result: TestResult,
  rows: readonly Row[],
  link: ViewerLink | undefined,
  pageHeadline: string,
): Markup {
  const { name } = result;
  const { en: title } = caseHeadline(result);
  const file = outputFile('.', name);
  return caseViewer(result, {
    link,
    rows,
    heading: markup`<h2 class="finding ${result.outcome === 'failed' ? 'fail' : 'undecided'}">${title === pageHeadline ? 'Test case' : title} <code>${name}</code></h2>`,
    output:
      result.output === undefined ? nothing : markup`<p>The node's output: <a href="${file}">${file}</a></p>`,
  });
}

function skipSection({ names, skipped: { reason, remedy } }: SkippedCases): Markup {
  const rows = Object.entries({ reason, remedy, cases: names.join(', ') });
  return markup`<section class="skip"><h2>${names.length} skipped</h2>${definitions(rows)}</section>`;
}

/** The outcomes in the order in which the page lists them, and their CSS classes. */
const outcomeStyles = {
  failed: 'failed',
  inconclusive: 'open',
  advice: 'open',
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
    case 'advice':
      return { result, outcome: 'advice', detail: result.seen };
    case 'failed': {
      const isExpected = expectedIn(comparison, result) !== undefined;
      return { result, outcome: isExpected ? 'expected' : 'failed', detail: result.seen };
    }
    case 'inconclusive':
      return { result, outcome: 'inconclusive', detail: result.reason };
    case 'skipped':
      return { result, outcome: 'skipped', detail: result.reason };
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
