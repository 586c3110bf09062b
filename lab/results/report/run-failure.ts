/** Explains a run that did not pass. The terminal, the pages, JUnit, JSON and the testkit all show this screen. */
import { isFailure } from '../../check/check-result.ts';
import type { Evidence } from '../../check/evidence.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { Facts } from '../../check/facts/facts.ts';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { declareLocalReads } from '../../check/harms/harm.ts';
import { isLinearizability } from '../../check/properties/linearizable-writes.ts';
import { isSubCheck, type PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import { buildStory, failureToExplain } from '../../explain/story/build-story.ts';
import { impactOfRun } from '../../explain/story/run-impact.ts';
import { describeLocation, leadRows } from '../../explain/story/source-story.ts';
import type { Story } from '../../explain/story/story.ts';
import type { Language } from '../../explain/story/text.ts';
import { countOf } from '../../support/count-of.ts';
import { titleOfCheck } from './check-titles.ts';
import { comparisonRows } from './comparison.ts';
import { exitIn, linesWithoutException } from './crash-lines.ts';
import { describeFailureFaults } from './failure-faults.ts';
import { severityRow, type FailureScreen, type Row, type ScreenStep } from './failure-screen.ts';
import { headline, storyHeadline } from './headline.ts';
import { runOutput, withNodeOutput } from './node-output.ts';
import { relatedTo } from './related-exceptions.ts';
import { replayOf, testedOf, type RunInfo } from './run-info.ts';
import { describeScenario } from './failed-scenario.ts';
import { describeRequests, noteRows, totalRows } from './run-rows.ts';
import { scenarioGaps } from './scenario-table.ts';
import { sourceSteps, storySteps } from './story-steps.ts';

const labels = {
  observed: { en: 'observed', zh: '现象' },
  expected: { en: 'expected', zh: '预期' },
  violation: { en: 'violation', zh: '违规' },
  rule: { en: 'rule', zh: '规则' },
} as const;

/** @param language the language of the headline, the steps and the explanation; the rest is always in English */
export function runFailure(whole: Judgement, info: RunInfo, language: Language = 'en'): FailureScreen {
  const judgement = reportedJudgement(whole);
  const story = buildStory(judgement);
  const explained = failureToExplain(judgement.properties);
  return story === undefined || explained === undefined
    ? undecidedScreen(judgement, info, language)
    : failureScreen(judgement, info, language, story, explained);
}

function failureScreen(
  judgement: Judgement,
  info: RunInfo,
  language: Language,
  story: Story,
  explained: PropertyResult,
): FailureScreen {
  const { properties, facts, comparison } = judgement;
  const { source, reproducer, notes = [] } = info;
  const { evidence } = story;
  const steps = source === undefined ? storySteps(story, language) : sourceSteps(story, source, language);
  const atExit = exitIn(evidence, facts.history);
  // The details of a linearizability violation are client operations, which the steps already show.
  const details = isLinearizability(explained.name) ? [] : (evidence.details ?? []);
  const screen: FailureScreen = {
    headline: storyHeadline(story, source)[language],
    steps,
    faults: describeFailureFaults(judgement),
    output: atExit === undefined ? details : linesWithoutException(atExit.output),
    facts: [
      ['shows at', source?.location === undefined ? '' : describeLocation(source.location)],
      ...leadRows(source?.location),
      ...explanation(story, steps, language),
      ['note', localReadsHint(evidence, facts)],
      ['note', describeScenario(story, judgement, info)],
      severityRow(impactOfRun(judgement)),
    ],
    others: properties
      .filter((property) => isFailure(property) && property !== explained)
      .map(({ name, evidence: [first] }) => `${name}: ${first?.summary ?? ''}`),
    counts: countRows(judgement),
    notes: [
      ...notes.map((note): Row => ['note', note]),
      ...comparisonRows(comparison),
      [
        'note',
        reproducer === undefined ? '' : `A single node shows this bug too: ${reproducer.seen}`,
        'detail',
      ],
      ['note', source?.stalls ?? ''],
      ['similar', story.isDiagnosisObserved ? (info.known ?? '') : '', 'detail'],
    ],
    node: testedOf(info),
    replay: replayOf(info),
    report: `${info.directory}/report.html`,
    links: info.playground === undefined ? [] : [['playground', info.playground]],
  };
  return withNodeOutput(screen, {
    ...runOutput(judgement, info),
    atExit,
    isRelated: relatedTo(story, explained, facts),
  });
}

/** Explains why a run has no verdict. */
function undecidedScreen(judgement: Judgement, info: RunInfo, language: Language): FailureScreen {
  // After a failure of the lab, the other checks prove nothing, and would scroll its cause off the screen.
  const isError = judgement.verdict === 'error';
  const open = judgement.properties.filter((each) => (isError ? isFailure(each) : each.outcome !== 'passed'));
  const gaps = scenarioGaps(scenarioOutcomes(judgement.facts)).map((gap): Row => ['scenarios', gap]);
  const screen: FailureScreen = {
    verdict: isError ? 'error' : 'undecided',
    headline: headline(judgement)[language],
    output: open.flatMap(({ evidence }) => evidence[0]?.details ?? []),
    facts: open.map(reasonRow),
    counts: isError ? [] : [['requests', describeRequests(judgement)], ...totalRows(judgement), ...gaps],
    notes: noteRows(judgement, info, language),
    node: testedOf(info),
    replay: info.replay,
    report: `${info.directory}/report.html`,
    links: [],
  };
  // An exception may explain why the run proved nothing.
  return isError ? screen : withNodeOutput(screen, runOutput(judgement, info));
}

function reasonRow({ name, outcome, evidence: [first, ...others] }: PropertyResult): Row {
  const more = others.length === 0 ? '' : ` The report has ${others.length} more.`;
  return ['reason', `${titleOfCheck(name)}: ${first?.summary ?? outcome}${more}`];
}

/** Names the adapter's field after a stale read that it would allow. */
function localReadsHint({ harm, events }: Evidence, { guarantees, history }: Facts): string {
  const { usesLabProtocols, localReads } = guarantees;
  const isRead = history[events.at(-1) ?? -1]?.f === 'read';
  if (harm !== 'stale-read' || !isRead || usesLabProtocols || localReads === 'all') return '';
  return localReads === 'none'
    ? `This is a bug if the store promises fresh reads. ${declareLocalReads}`
    : 'If the leader also reads its own state by design, declare localReads: all in the adapter.';
}

/** Says each fact once: what the headline or a step has said is left out. */
function explanation(story: Story, steps: readonly ScreenStep[], language: Language): Row[] {
  const { evidence, expected, correctBehaviour: rule } = story;
  const said = [story.headline[language], ...steps.map(({ text }) => text)];
  const violation = story.faultyBehaviour?.[language];
  const isViolation = violation !== undefined && evidence.summary.includes(violation.slice(0, -1));
  const observed = language === 'en' && !isViolation ? evidence.summary : '';
  const rows: Row[] = [
    expected === undefined ? [labels.observed[language], observed] : ['anomaly', observed, 'detail'],
    [labels.violation[language], violation ?? ''],
    [labels[rule === undefined ? 'expected' : 'rule'][language], (rule ?? expected)?.[language] ?? ''],
  ];
  return rows.filter(([, text]) => text !== '' && !said.includes(text));
}

/** Names the other properties by outcome. The report says why each was inconclusive or skipped. */
function countRows({ properties, skipped, notJudged }: Judgement): Row[] {
  const open = properties.filter((each) => each.outcome === 'inconclusive' && !isFailure(each));
  // A requirement of the plan, such as a fault, keeps its reason, because the user can enable it.
  const skippedNames = skipped
    .filter((check) => !isSubCheck(check))
    .map(({ name, reason }) =>
      notJudged.some((property) => property.name === name) ? titleOfCheck(name) : `${name} (${reason})`,
    );
  const passed = properties.filter(({ outcome }) => outcome === 'passed').length;
  const list = (names: readonly string[]): string =>
    names.length === 0 ? '' : `${names.length}: ${names.join(', ')}`;
  return Object.entries({
    passed: passed === 0 ? '' : countOf(passed, 'check'),
    inconclusive: list(open.map(({ name }) => titleOfCheck(name))),
    skipped: list(skippedNames),
  })
    .filter(([, text]) => text !== '')
    .map(([label, text]) => [label, text, 'detail']);
}
