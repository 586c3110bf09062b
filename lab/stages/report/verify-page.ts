/** Renders the report of a call of `verify`: its stages, findings and scenarios, and what it did not test. */
import { remarkOn, type CheckResult, type Outcome } from '../../check/check-result.ts';
import { severityLabels } from '../../check/rules/impacts.ts';
import { additionsHtml } from '../../results/report/additions.ts';
import { comparisonCss, comparisonHtml } from '../../results/report/comparison.ts';
import { eventsOn, replayRow, type FailureScreen, type Row } from '../../results/report/failure-screen.ts';
import { definitions, locationHtml } from '../../results/report/finding-html.ts';
import { heldGroups } from '../../results/report/held.ts';
import { badge, htmlPage } from '../../results/report/html-page.ts';
import { styleSheets } from '../../results/report/page-script.ts';
import { scenarioTable } from '../../results/report/tables.ts';
import { folded } from '../../results/report/viewer.ts';
import type { VerifyRecord } from '../../results/run-store/stored-verify.ts';
import { countOf } from '../../support/count-of.ts';
import { markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { describeRelated, findingsIn, screenOf } from '../findings.ts';
import { outcomeOf, passedRun, reportedNotes, type Finding } from '../result.ts';
import type { EndedStage, VerifyOutcome } from '../run-stages.ts';
import { notTestedIn, shownBy, stageWord, untestedOf, untestedSentence } from '../stage-lines.ts';

/** Returns the URL of a page as a stage left it, or undefined if there is none. */
type UrlOf = (file: string | undefined, stage?: EndedStage) => string | undefined;

/** The CSS classes of the outcomes, in the order in which checks are listed. */
const styles: Readonly<Record<Outcome, string>> = {
  failed: 'fail',
  inconclusive: 'undecided',
  skipped: 'skipped',
  passed: 'pass',
};

export function verifyPage(
  id: string,
  { verdict, headline, node }: VerifyRecord,
  ended: VerifyOutcome,
  urlOf: UrlOf,
): string {
  const { stages, findings, screen, exitCode } = ended;
  const isFinding = findings.some((finding) => finding.screen.headline === headline);
  const remarks = [
    headline.includes(node) ? '' : `Node: ${node}`,
    exitCode === 0 ? untestedSentence(ended) : '',
    ...(screen?.links ?? []).map(([label, text]) => (label === 'next step' ? `Next: step ${text}` : '')),
  ];
  const stageOf = (finding: Finding): EndedStage | undefined =>
    stages.find((stage) => findingsIn(stage).some((each) => each.screen === finding.screen));
  const sheets = ['page', 'story', 'verify'].map((name) => `results/report/page/${name}.css`);
  return htmlPage({
    title: `${verdict}: ${id}`,
    toolbar: id,
    heading: { verdict, headline, below: paragraphs(remarks) },
    css: `${styleSheets(...sheets)}\n${comparisonCss}`,
    body: [
      markup`<main>`,
      section('Stages', [
        ...stages.map((stage) => stageRow(stage, urlOf)),
        screen === undefined
          ? nothing
          : markup`<p class="small">A stage that is not listed did not run to its end.</p>`,
      ]),
      section(
        'What happened',
        screen === undefined || isFinding
          ? []
          : [markup`<article class="card ${verdict}">${explanation(screen, urlOf(screen.report))}</article>`],
      ),
      section(countOf(findings.length, 'finding'), [
        ...paragraphs(
          findings.length > 1 ? ['One bug can show in several ways, so fix the first and test again.'] : [],
        ),
        ...findings.map((finding, at) =>
          findingCard(finding, at + 1, urlOf(finding.screen.report, stageOf(finding))),
        ),
      ]),
      ...stages.map(runSection),
      ...stages.map(({ comparison }) => comparisonHtml(comparison)),
      section('Not tested', notTested(stages)),
      additionsHtml(untestedOf(stages)?.additions),
      section('Notes', paragraphs(stages.flatMap(reportedNotes))),
      markup`</main>`,
    ],
  });
}

function section(title: string, content: readonly Markup[]): Markup {
  return content.length === 0 ? nothing : markup`<section><h2>${title}</h2>${stacked(content)}</section>`;
}

function paragraphs(texts: readonly string[]): Markup[] {
  return texts.filter((text) => text !== '').map((text) => markup`<p>${text}</p>`);
}

/** Renders what held in a stage's run, and the table of its scenarios. */
function runSection(stage: EndedStage): Markup {
  const { results } = stage.run ?? {};
  const groups = heldGroups(passedRun(stage)?.judgement.properties ?? []).map(
    ({ title, checks }) =>
      markup`<div><h3>${title}</h3><ul class="checks">${checks.map(({ sentence }) => markup`<li><b class="pass">✓</b> ${sentence}</li>`)}</ul></div>`,
  );
  return section(`The run of the stage ${stage.name}`, [
    ...(groups.length === 0 ? [] : [markup`<div class="tiles">${groups}</div>`]),
    ...(results?.scenarios === undefined ? [] : [scenarioTable(results)]),
  ]);
}

function notTested(stages: readonly EndedStage[]): Markup[] {
  const rows = stages.flatMap((stage) => notTestedIn(stage).map((entry): Row => [stage.name, entry]));
  return rows.length === 0 ? [] : [definitions(rows)];
}

function stageRow(stage: EndedStage, urlOf: UrlOf): Markup {
  const { name, summary, checks, ms } = stage;
  const url = urlOf(screenOf(stage)?.report ?? stage.report, stage);
  const rank = ({ outcome }: CheckResult): number => Object.keys(styles).indexOf(outcome);
  const rows = checks.toSorted((a, b) => rank(a) - rank(b)).map(checkRow);
  return stacked([
    markup`<div class="stage-row"><span>${badge(styles[outcomeOf(stage)], stageWord(stage))}</span><b>${name}</b>`,
    markup`<div>${paragraphs([shownBy(stage)])}<details><summary>${summary || countOf(checks.length, 'check')}</summary><ul class="checks">${rows}</ul></details></div>`,
    markup`<span class="soft number">${Math.round(ms / 1_000)} s</span>`,
    url === undefined ? nothing : markup`<a href="${url}" aria-label="Details of ${name}">Details</a>`,
    markup`</div>`,
  ]);
}

function checkRow(check: CheckResult): Markup {
  return markup`<li><b class="${styles[check.outcome]}">${check.outcome}</b> <code>${check.name}</code> <span class="soft">${remarkOn(check)}</span></li>`;
}

function findingCard(finding: Finding, number: number, url: string | undefined): Markup {
  const { stage = '', name, severity, location, screen, cases, related = [] } = finding;
  const also = related.map((other): Row => ['also', describeRelated(other)]);
  return stacked([
    markup`<article class="card ${severity === 'harmless' ? 'undecided' : 'fail'}">`,
    markup`<span class="soft">Finding ${number} · ${severityLabels[severity]} · ${stage}, ${name}</span>`,
    markup`<h3>${screen.headline}</h3>`,
    explanation(
      { ...screen, location, facts: [...(screen.facts ?? []), ...also] },
      url === undefined || cases === undefined ? url : `${url}#${name}`,
    ),
    markup`</article>`,
  ]);
}

function explanation(screen: FailureScreen, url: string | undefined): Markup {
  const { location, exception = [], facts = [], others = [], output = [] } = screen;
  const [label, command] = replayRow(screen);
  const rest: Row[] = [...(screen.notes ?? []), ['output', screen.outputPath ?? '']];
  const parts = [
    locationHtml(location),
    definitions([...exception, ...facts, ...others.map((other): Row => ['also', other]), ...rest]),
    folded('Events', eventsOn(screen).join('\n')),
    folded('Output', output.join('\n')),
    command === '' ? nothing : markup`<p>${label}: <code>${command}</code></p>`,
    url === undefined ? nothing : markup`<p><a href="${url}">Step through the events that led to it</a></p>`,
  ].filter(({ text }) => text !== '');
  return stacked(parts.length === 0 ? paragraphs([screen.headline]) : parts);
}
