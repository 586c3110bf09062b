/** The page of API checks or test cases. The failures come first, then what was not tested, then all checks by section. */
import { exitCodeOfVerdict } from '../../check/exit-code.ts';
import { withStandingLimits } from '../../check/untested.ts';
import { untranslated } from '../../explain/story/text.ts';
import { comparisonCss, comparisonHtml } from '../../results/report/comparison.ts';
import { type FailureScreen } from '../../results/report/failure-screen.ts';
import { definitions } from '../../results/report/finding-html.ts';
import { viewerPage } from '../../results/report/viewer-page.ts';
import { describeExamined, describeSkip } from '../../support/check-outcome.ts';
import { countOf } from '../../support/count-of.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { findingsIn, screenOf } from '../findings.ts';
import { skippedChecks } from '../result.ts';
import type { ConcludedChecks } from './conclude-checks.ts';
import {
  bySection,
  checkLabels,
  labelled,
  labelOf,
  type CheckLabel,
  type ReportedCheck,
  type ReportPlace,
} from './reported-check.ts';

const css = [
  '.results>section{border-left:4px solid var(--undecided);padding:.2rem 1rem;margin:1rem 0}.results>section h3{margin:0}',
  '.open{color:var(--undecided);font-weight:600;white-space:nowrap}',
  '.cases{border-top:1px solid var(--line);margin:0;padding:.5rem 0}.cases summary>*{margin-right:.6rem}.cases table{margin:.5rem 0}.cases details{margin:0 0 0 1.1rem}',
  '.cases td{border:0;vertical-align:top}.cases td:first-child{width:7.5rem;padding-left:1.1rem}.cases td:last-child{overflow-wrap:anywhere}',
  '.passed{color:var(--pass)}.cases .failed{font-weight:600}.results{padding-bottom:2rem}',
  comparisonCss,
].join('\n');

/** An unfinished node can leave every check inconclusive, mostly for the same reason. */
const unmetShownMax = 3;

/** @param node the description of the node under test */
export function checksPage(
  stage: ConcludedChecks,
  node: string,
  { format, remarks = [] }: Pick<ReportPlace, 'format' | 'remarks'>,
): string {
  const { reported, comparison } = stage;
  const [findings, screen] = [findingsIn(stage), screenOf(stage)];
  const headline = checksHeadline(stage);
  const plural = `${stage.noun.replace(/^./, (first) => first.toUpperCase())}s`;
  const failures: readonly Shown[] = findings.length > 0 ? findings : labelled(reported, 'failed');
  const unmet = [...labelled(reported, 'inconclusive'), ...labelled(reported, 'advice')]
    .filter(({ view }) => view !== undefined)
    .slice(0, unmetShownMax);
  const content = [
    ...[...failures, ...unmet].map((shown) => viewOf(shown, stage, headline)),
    markup`<div class="results">`,
    ...[`${node}: ${format.fixture}. ${plural}: ${countLabels(reported)}.`, ...remarks].map(
      (line) => markup`<p class="soft">${line}</p>`,
    ),
    comparisonHtml(comparison),
    ...notTested(stage, format.untested),
    ...(reported.length === 0 ? [] : [markup`<h2>${plural} by section</h2>`, ...sectionLists(reported)]),
    markup`</div>`,
  ];
  const unexplained = exitCodeOfVerdict(reported) === 0 ? 'pass' : 'undecided';
  const verdict = screen === undefined ? unexplained : (screen.verdict ?? 'fail');
  return viewerPage({ headline: untranslated(headline), verdict }, content, {
    title: `${format.title}: ${node}`,
    toolbar: failures.length > 1 ? `${plural}, ${failures.length} findings` : plural,
    css,
  });
}

export function checksHeadline({ checks, reported, noun }: ConcludedChecks): string {
  const screen = screenOf({ checks });
  if (screen !== undefined) return screen.headline;
  const hasExpected = labelled(reported, 'expected').length > 0;
  if (exitCodeOfVerdict(reported) !== 0)
    return `Inconclusive: no ${hasExpected ? 'new ' : ''}violation was found, but some ${noun}s did not complete`;
  const skipped = labelled(reported, 'skipped').length;
  if (skipped === 0) return hasExpected ? 'Only expected failures were found' : `All ${noun}s passed`;
  return `${hasExpected ? 'Only expected failures were found' : 'No violation was found'}; ${skipped} skipped`;
}

function countLabels(checks: readonly ReportedCheck[]): string {
  const count = (label: CheckLabel): number => labelled(checks, label).length;
  return [
    `${count('passed')} passed`,
    `${count('failed')} failed`,
    ...(count('expected') > 0 ? [`${count('expected')} failed as expected`] : []),
    ...(count('advice') > 0 ? [`${count('advice')} with advice`] : []),
    `${count('inconclusive')} inconclusive`,
    `${count('skipped')} skipped`,
  ].join(', ');
}

/** A finding or a check. */
interface Shown {
  readonly name: string;
  readonly screen?: FailureScreen | undefined;
}

/** The labels of a screen's rows that a view does not show itself. */
const besideView = ['severity', 'similar', 'also'];

function viewOf({ name, screen }: Shown, { reported, noun }: ConcludedChecks, pageHeadline: string): Markup {
  const check = reported.find((each) => each.name === name);
  if (check?.view === undefined) return nothing;
  const { headline, render } = check.view;
  const title = headline === pageHeadline ? `The ${noun}` : headline;
  const rows = [...(screen?.facts ?? []), ...(screen?.notes ?? [])].filter(([label]) =>
    besideView.includes(label),
  );
  return render(
    markup`<h2 class="finding ${check.outcome === 'failed' ? 'fail' : 'undecided'}">${title} <code>${name}</code></h2>`,
    rows,
  );
}

function notTested(stage: ConcludedChecks, untested: string): Markup[] {
  const { notRun, noun } = stage;
  const stopped = notRun === 0 ? '' : `${countOf(notRun, `more ${noun}`)}, because the stage stopped early`;
  const skips = [...Map.groupBy(skippedChecks(stage), describeSkip).values()].map((group) => {
    const { reason = '', remedy = '' } = group[0] ?? {};
    const rows = Object.entries({ reason, remedy, names: group.map(({ name }) => name).join(', ') });
    return markup`<section><h3>${group.length} skipped</h3>${definitions(rows)}</section>`;
  });
  return [
    markup`<h2>Not tested</h2>`,
    markup`<p>This stage did not test ${withStandingLimits([stopped, untested])}.</p>`,
    ...skips,
  ];
}

const styleOf = (label: CheckLabel): string => (label === 'failed' || label === 'passed' ? label : 'open');

/** The sections with failures come first and are open, and each lists its failures first. */
function sectionLists(all: readonly ReportedCheck[]): Markup[] {
  return bySection(all)
    .map(({ name, cites, checks }) => ({
      name,
      cites,
      checks: checkLabels.flatMap((label) => labelled(checks, label)),
      hasFailed: labelled(checks, 'failed').length > 0,
    }))
    .toSorted((a, b) => Number(b.hasFailed) - Number(a.hasFailed))
    .map(({ name, cites, checks, hasFailed }) => {
      const counts = [...Map.groupBy(checks, labelOf)].map(
        ([label, { length }]) => markup`<span class="${styleOf(label)}">${length} ${label}</span>`,
      );
      // An open section folds its passed checks, so that the failures of the next section are in view.
      const folded = hasFailed ? labelled(checks, 'passed') : [];
      return stacked([
        markup`<details class="cases"${hasFailed ? ' open' : ''}>`,
        markup`<summary><b>${name}</b> <span class="soft">${cites}</span> ${joined(counts, ' ')}</summary>`,
        table(checks.filter((check) => !folded.includes(check))),
        folded.length === 0
          ? nothing
          : markup`<details><summary class="soft">Passed</summary>${table(folded)}</details>`,
        markup`</details>`,
      ]);
    });
}

function table(checks: readonly ReportedCheck[]): Markup {
  const rows = checks.map((check) =>
    joined([
      markup`<tr><td class="${styleOf(labelOf(check))}">${labelOf(check)}</td>`,
      markup`<td><code>${check.name}</code> <small class="soft">${check.source}</small><br>`,
      markup`${check.says}<br><small class="soft">${check.advice ?? detailOf(check)}</small>`,
      markup`${check.listed ?? nothing}</td></tr>`,
    ]),
  );
  return markup`<table>${stacked(rows)}</table>`;
}

function detailOf(check: ReportedCheck): string {
  if (check.outcome === 'passed') return `examined ${describeExamined(check.examined)}`;
  return check.outcome === 'failed' ? check.seen : check.reason;
}
