/**
 * Renders `report.html`. It contains the verdict or a step-by-step explanation of the failure, the timeline,
 * the evidence and the statistics.
 */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { describeSurvived } from '../../check/survived.ts';
import type { Judgement } from '../../check/verdict.ts';
import { joined, markup, stacked, type Markup } from '../../support/escape.ts';
import { buildStory } from '../story/build-story.ts';
import { comparisonCss, comparisonHtml } from './comparison.ts';
import { headline, ruleViolationNote } from './headline.ts';
import { bilingual, htmlPage, inlineScripts, moduleScript, notationHelp, type Heading } from './html-page.ts';
import { packedData } from './packed-data.ts';
import { pageScript } from './page-script.ts';
import { propertyCards } from './property-cards.ts';
import type { Results } from './results.ts';
import { checkCommand, type RunInfo } from './run-info.ts';
import { runView } from './run-viewer.ts';
import { describeUnreached } from './search-info.ts';
import { describeProxy } from './skips.ts';
import { faultsSection, storySection } from './story-section.ts';
import { coverageTable, faultTable, latencyTable, planDetails, scenarioTable } from './tables.ts';
import { timelineData } from './timeline-data.ts';
import { viewerCss } from './viewer-assets.ts';
import { exceptionHeadline, type View } from './viewer.ts';

export function renderHtml(whole: Judgement, results: Results, info: RunInfo): string {
  const judgement = reportedJudgement(whole);
  const compared = comparisonHtml(judgement.comparison);
  const { facts, properties } = judgement;
  const timeline = timelineData(facts, properties);
  const cards = propertyCards(judgement, info.cluster !== 'sim');
  const story = buildStory(judgement);
  const view = story && runView(story, facts, info.source);
  const body = [
    markup`<main>`,
    ...(story === undefined || view === undefined
      ? [markup`<div class="column">${compared}${cards.first}</div>`]
      : [storySection(story, view, info), ...faultsSection(judgement)]),
    timelineSection,
    markup`<div class="column">`,
    ...(story === undefined ? [] : [cards.first, compared]),
    cards.rest,
    ...(story === undefined ? [] : [runFacts(results, info)]),
    markup`<div class="tables tiles">`,
    latencyTable(results),
    coverageTable(results),
    markup`</div>`,
    scenarioTable(results),
    faultTable(timeline),
    planDetails(facts.plan),
    footer(info),
    markup`</div>`,
    markup`</main>`,
    markup`<div id="tip" hidden></div>`,
    markup`<script type="text/plain" id="run-data">${packedData(timeline)}</script>`,
    moduleScript(pageScript('report')),
  ];
  return htmlPage({
    title: `${judgement.verdict}: ${info.runId}`,
    toolbar: `Run ${info.runId}`,
    heading: pageHeading(judgement, results, info, view),
    css: `${viewerCss}\n${comparisonCss}`,
    body,
    allows: [inlineScripts],
  });
}

/** A failed run has only its headline here, so that the step-by-step view fits the window. */
function pageHeading(judgement: Judgement, results: Results, info: RunInfo, view: View | undefined): Heading {
  const { verdict } = judgement;
  if (view !== undefined) {
    const thrown = exceptionHeadline(view.recording);
    return { verdict, headline: view.headline, below: thrown === undefined ? [] : [bilingual('p', thrown)] };
  }
  const note = ruleViolationNote(judgement);
  const notes = note === undefined ? [] : [bilingual('p', note, markup`class="notes soft"`)];
  return { verdict, headline: headline(judgement), below: [runFacts(results, info), ...notes] };
}

function runFacts(
  { operations, okPerSecond, cluster, proxy, seed, nodes, node, durationsMs, verdict, survived }: Results,
  info: RunInfo,
): Markup {
  const facts: [string, string][] = [
    [
      'cluster',
      `${nodes} nodes in ${cluster === 'docker' ? 'containers' : cluster === 'sim' ? 'the simulator' : 'processes'}`,
    ],
    ...(proxy === null ? [] : [['proxy', describeProxy(proxy)] satisfies [string, string]]),
    ['node', node],
    ['seed', String(seed)],
    ['operations', `${operations.ok} ok, ${operations.fail} refused, ${operations.info} unknown`],
    ['throughput', `${okPerSecond} ok/s`],
    ['duration', `${(durationsMs.run / 1_000).toFixed(1)} s, checked in ${durationsMs.check} ms`],
  ];
  const unreached = describeUnreached(info.search);
  const notes = [
    ...(verdict === 'pass' ? [`Survived ${describeSurvived(survived)}.`] : []),
    ...(info.notes ?? []),
    ...(unreached === '' ? [] : [`Unreached: ${unreached}`]),
  ];
  return stacked([
    markup`<ul class="facts row">${facts.map(([name, value]) => markup`<li><span class="soft">${name}</span><b>${value}</b></li>`)}</ul>`,
    ...notes.map((note) => markup`<p class="notes soft">${note}</p>`),
  ]);
}

const swatches: readonly (readonly [name: string, colour: string])[] = [
  ['read', 'read'],
  ['write', 'write'],
  ['compare-and-set', 'cas'],
  ['refused', 'fail'],
  ['unknown', 'info'],
  ['fault', 'fault'],
  ['candidate', 'candidate'],
  ['node down', 'down'],
  ['paused', 'paused'],
  ['test runner stalled', 'lag-veil'],
];

const timelineSection = stacked([
  markup`<section id="timeline-section">`,
  markup`<h2>Timeline</h2>`,
  markup`<p class="small">${notationHelp}</p>`,
  markup`<div class="row buttons">`,
  markup`<button id="zoom-in" title="zoom in (+)">+</button><button id="zoom-out" title="zoom out (−)">−</button><button id="zoom-all" title="the whole run (0)">whole run</button>`,
  markup`<select id="key" aria-label="highlight one key"><option value="">all keys</option></select>`,
  markup`<button id="forget" hidden>clear highlight</button>`,
  markup`<span id="span" class="mono"></span>`,
  markup`<span class="hint small">drag to pan · Ctrl + wheel to zoom · drag the overview to select · keys: + − 0 ← →, Shift + ← →</span>`,
  markup`</div>`,
  markup`<div class="stage"><canvas id="overview" aria-label="overview of the run"></canvas><canvas id="timeline" tabindex="0" aria-label="timeline of the run"></canvas>`,
  markup`<div id="cursor"></div>`,
  markup`<details id="nodes" open><summary>Last reported node status at <b></b></summary><div class="scroll" tabindex="0"><table></table></div></details>`,
  markup`</div>`,
  markup`<div class="legend row small">`,
  ...swatches.map(([name, colour]) => markup`<span><i style="--swatch:var(--${colour})"></i>${name}</span>`),
  markup`</div>`,
  markup`</section>`,
]);

function footer(info: RunInfo): Markup {
  const commands = [
    checkCommand({ ...info, command: 'raft-lab' }),
    ...(info.replay === undefined ? [] : [info.replay]),
  ];
  return markup`<footer class="small">${joined(
    commands.map((command) => markup`<code>${command}</code>`),
    ' · ',
  )}</footer>`;
}
