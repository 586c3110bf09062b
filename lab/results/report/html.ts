/**
 * Renders `report.html`. It contains the verdict or a step-by-step explanation of the failure, the timeline,
 * the evidence and the statistics.
 */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { describeUntested } from '../../check/untested.ts';
import type { Judgement } from '../../check/verdict.ts';
import { joined, markup, type Markup } from '../../support/escape.ts';
import { buildStory } from '../../explain/story/build-story.ts';
import { additionsHtml } from './additions.ts';
import { comparisonCss, comparisonHtml } from './comparison.ts';
import { headline, ruleViolationNote } from './headline.ts';
import { bilingual, htmlPage, inlineScripts, moduleScript, type Heading } from './html-page.ts';
import { packedData } from './packed-data.ts';
import { pageScript } from './page-script.ts';
import { propertyCards } from './property-cards.ts';
import type { Results } from './results.ts';
import { passFigures, runFacts } from './run-facts.ts';
import { checkCommand, testedOf, type RunInfo } from './run-info.ts';
import { runView } from './run-viewer.ts';
import { describeUnreached } from './search-info.ts';
import { faultsSection, storySection } from './story-section.ts';
import { coverageTable, faultTable, latencyTable, planDetails, scenarioTable } from './tables.ts';
import { timelineData } from './timeline-data.ts';
import { timelineSection } from './timeline-section.ts';
import { viewerCss } from './viewer-assets.ts';
import { exceptionHeadline, type ViewerContent } from './viewer.ts';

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
    timelineSection(timeline, story?.evidence.events),
    markup`<div class="column">`,
    ...(story === undefined ? [] : [cards.first, compared]),
    cards.rest,
    additionsHtml(judgement.verdict === 'pass' ? info.additions : []),
    scenarioTable(results, timeline.scenarios),
    ...(story === undefined ? [] : runNotes(info)),
    markup`<div class="tables tiles">`,
    markup`<div>${runFacts(results, info)}${latencyTable(results)}</div>`,
    coverageTable(results),
    markup`</div>`,
    faultTable(timeline),
    planDetails(facts.plan),
    ...(story === undefined ? [footer(info)] : []),
    markup`</div>`,
    markup`</main>`,
    markup`<div id="tip" hidden></div>`,
    markup`<script type="text/plain" id="run-data">${packedData(timeline)}</script>`,
    moduleScript(pageScript('report')),
  ];
  return htmlPage({
    title: `${judgement.verdict}: ${info.runId}`,
    toolbar: `Run of ${testedOf(info)}, seed ${results.seed}`,
    heading: pageHeading(judgement, results, info, view),
    css: `${viewerCss}\n${comparisonCss}`,
    body,
    allows: [inlineScripts],
  });
}

/** A failed run has only its headline here, so that the step-by-step view fits the window. */
function pageHeading(
  judgement: Judgement,
  results: Results,
  info: RunInfo,
  view: ViewerContent | undefined,
): Heading {
  const { verdict } = judgement;
  if (view !== undefined) {
    const thrown = exceptionHeadline(view.recording);
    return { verdict, headline: view.headline, below: thrown === undefined ? [] : [bilingual('p', thrown)] };
  }
  const isPass = verdict === 'pass';
  const untested = describeUntested(judgement);
  const notes = [
    isPass ? { en: `Not tested: ${untested.en}.`, zh: `未测试：${untested.zh}。` } : undefined,
    ruleViolationNote(judgement),
  ];
  const below = [
    ...(isPass ? [passFigures(judgement, results)] : []),
    ...notes.flatMap((note) => (note === undefined ? [] : bilingual('p', note))),
    ...runNotes(info),
  ];
  return { verdict, headline: headline(judgement), below };
}

function runNotes({ notes = [], search }: RunInfo): Markup[] {
  const unreached = describeUnreached(search);
  return [...notes, ...(unreached === '' ? [] : [`Unreached: ${unreached}`])].map(
    (note) => markup`<p class="notes small">${note}</p>`,
  );
}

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
