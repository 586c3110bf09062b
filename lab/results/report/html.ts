/**
 * Renders `report.html`. It contains the verdict or a step-by-step explanation of the failure, the timeline,
 * the evidence and the statistics.
 */
import type { Story } from '../story/story.ts';
import { buildStory } from '../story/build-story.ts';
import type { Judgement } from '../../check/verdict.ts';
import { escaped } from '../../support/escape.ts';
import { ruleViolationNote, headline } from './headline.ts';
import { bilingual, htmlPage, notationHelp, styleSheets } from './html-page.ts';
import { checkCommand, type RunInfo } from './run-info.ts';
import { packedData } from './packed-data.ts';
import { propertyCards } from './property-cards.ts';
import type { Results } from './results.ts';
import { describeProxy } from './skips.ts';
import { describeUnreached } from './search-info.ts';
import { sourceSection } from './source-section.ts';
import { storySection } from './story-section.ts';
import { coverageTable, faultTable, latencyTable, planDetails } from './tables.ts';
import { timelineData } from './timeline-data.ts';
import { joinedScript } from './page-script.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { describeSurvived } from '../../check/survived.ts';
import { comparisonCss, comparisonHtml } from './comparison.ts';

/** The style sheet and the script that are inlined into every report. */
const pageCss = styleSheets('results/report/page/page.css', 'results/report/page/story.css');
export const pageScript = joinedScript(new URL('./page/main.mjs', import.meta.url));

export function renderHtml(whole: Judgement, results: Results, info: RunInfo): string {
  const judgement = reportedJudgement(whole);
  const compared = comparisonHtml(judgement.comparison);
  const { facts, properties } = judgement;
  const timeline = timelineData(facts, properties);
  const cards = propertyCards(judgement, info.cluster !== 'sim');
  const story = buildStory(judgement);
  const body = [
    pageHeader(judgement, results, info, story),
    '<main>',
    ...(story === undefined
      ? [`<div class="column">${compared}${cards.first}</div>`]
      : [...sourceSection(info.source), storySection(story, facts, info)]),
    timelineSection,
    '<div class="column">',
    ...(story === undefined ? [] : [cards.first, compared]),
    cards.rest,
    ...(story === undefined ? [] : [runFacts(results, info)]),
    '<div class="tables tiles">',
    latencyTable(results),
    coverageTable(results),
    '</div>',
    faultTable(timeline),
    planDetails(facts.plan),
    footer(info),
    '</div>',
    '</main>',
    '<div id="tip" hidden></div>',
    `<script type="text/plain" id="run-data">${packedData(timeline)}</script>`,
    `<script type="module">${pageScript}</script>`,
  ];
  return htmlPage(`${judgement.verdict}: ${info.runId}`, `${pageCss}\n${comparisonCss}`, body, 'scripts');
}

/**
 * Renders the page header. For a failed run, it summarizes the failure in one sentence. For any other run, it
 * shows the verdict and the statistics.
 */
function pageHeader(judgement: Judgement, results: Results, info: RunInfo, story: Story | undefined): string {
  const theme = '<button id="theme" title="switch between light and dark theme">◐</button>';
  const note = ruleViolationNote(judgement);
  const top =
    story === undefined
      ? [
          `<div class="row"><h1>${judgement.verdict}</h1>${bilingual('p', headline(judgement))}${theme}</div>`,
          runFacts(results, info),
          ...(note === undefined ? [] : [bilingual('p', note, 'class="notes soft"')]),
        ]
      : [
          `<div class="row">${bilingual('h1', { ...story.headline, en: info.source?.headline ?? story.headline.en })}${theme}</div>`,
        ];
  return [`<header class="${judgement.verdict}"><div>`, ...top, '</div></header>'].join('\n');
}

function runFacts(
  { operations, okPerSecond, cluster, proxy, seed, nodes, node, durationsMs, verdict, survived }: Results,
  info: RunInfo,
): string {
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
  return [
    `<ul class="facts row">${facts.map(([name, value]) => `<li><span class="soft">${name}</span><b>${escaped(value)}</b></li>`).join('')}</ul>`,
    ...notes.map((note) => `<p class="notes soft">${escaped(note)}</p>`),
  ].join('\n');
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

const timelineSection = [
  '<section id="timeline-section">',
  '<h2>Timeline</h2>',
  `<p class="small">${notationHelp}</p>`,
  '<div class="row buttons">',
  '<button id="zoom-in" title="zoom in (+)">+</button><button id="zoom-out" title="zoom out (−)">−</button><button id="zoom-all" title="the whole run (0)">whole run</button>',
  '<select id="key" aria-label="highlight one key"><option value="">all keys</option></select>',
  '<button id="forget" hidden>clear highlight</button>',
  '<span id="span" class="mono"></span>',
  '<span class="hint small">drag to pan · Ctrl + wheel to zoom · drag the overview to select · keys: + − 0 ← →, Shift + ← →</span>',
  '</div>',
  '<div class="stage"><canvas id="overview" aria-label="overview of the run"></canvas><canvas id="timeline" tabindex="0" aria-label="timeline of the run"></canvas>',
  '<div id="cursor"></div>',
  '<details id="nodes" open><summary>Last reported node status at <b></b></summary><div class="scroll" tabindex="0"><table></table></div></details>',
  '</div>',
  '<div class="legend row small">',
  ...swatches.map(([name, colour]) => `<span><i style="--swatch:var(--${colour})"></i>${name}</span>`),
  '</div>',
  '</section>',
].join('\n');

function footer(info: RunInfo): string {
  const commands = [
    checkCommand({ ...info, command: 'raft-lab' }),
    ...(info.replay === undefined ? [] : [info.replay]),
  ];
  return `<footer class="small">${commands.map((command) => `<code>${escaped(command)}</code>`).join(' · ')}</footer>`;
}
