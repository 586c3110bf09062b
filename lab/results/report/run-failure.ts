/** Describes a failed run for the terminal. */
import { describeDataLoss } from '../../check/diagnosis/data-loss.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { isLinearizability } from '../../check/properties/linearizable-writes.ts';
import { isSubCheck, type PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import { buildStory, failureToExplain } from '../story/build-story.ts';
import { describeLocation, excerptLines, logTimeOf, type SourceStory } from '../story/source-story.ts';
import type { Story, StoryStep } from '../story/story.ts';
import { timeOf, type Language } from '../story/text.ts';
import { comparisonRows } from './comparison.ts';
import { exitIn, linesWithoutException } from './crash-lines.ts';
import { scenarioRows } from './failed-scenario.ts';
import { describeFailureFaults } from './failure-faults.ts';
import type { FailureScreen, Row, ScreenStep } from './failure-screen.ts';
import { storyHeadline } from './headline.ts';
import { runOutput, withNodeOutput } from './node-output.ts';
import { relatedTo } from './related-exceptions.ts';
import { checkCommand, testedOf, type RunInfo } from './run-info.ts';

const labels = {
  observed: { en: 'observed', zh: '现象' },
  cause: { en: 'cause', zh: '原因' },
  likelyCause: { en: 'likely cause', zh: '可能的原因' },
  rule: { en: 'rule', zh: '规则' },
} as const;

/**
 * Returns undefined if the run did not fail.
 * @param language the language of the headline, the steps and the explanation; the rest is always in English
 */
export function runFailure(
  whole: Judgement,
  info: RunInfo,
  language: Language = 'en',
): FailureScreen | undefined {
  const judgement = reportedJudgement(whole);
  const { properties, facts, comparison } = judgement;
  const story = buildStory(judgement);
  const explained = failureToExplain(properties);
  if (story === undefined || explained === undefined) return undefined;
  const { source, reproducer, notes = [] } = info;
  const { evidence } = story;
  const cause = (story.faultyBehaviour ?? story.probableCause)?.[language] ?? '';
  const observed = (language === 'en' ? evidence.summary : undefined) ?? story.symptom[language];
  const steps = source === undefined ? storySteps(story, language) : sourceSteps(story, source, language);
  const atExit = exitIn(evidence, facts.history);
  // The details of a linearizability violation are client operations, which the steps already show.
  const details = isLinearizability(explained.name) ? [] : (evidence.details ?? []);
  const [extent = '', timing = ''] = isLinearizability(explained.name)
    ? describeDataLoss(facts, story.key)
    : [];
  const screen: FailureScreen = {
    headline: storyHeadline(story, source)[language],
    steps,
    faults: describeFailureFaults(judgement),
    output: atExit === undefined ? details : linesWithoutException(atExit.output),
    facts: [
      ['shows at', source?.location === undefined ? '' : describeLocation(source.location)],
      ['lost', extent],
      ['when', timing],
      [labels.observed[language], cause !== '' && observed.includes(cause) ? '' : observed],
      [
        labels[story.certainty === 'observed' ? 'likelyCause' : 'cause'][language],
        steps.some(({ isKey, text }) => isKey === true && text === cause) ? '' : cause,
      ],
      [labels.rule[language], story.correctBehaviour?.[language] ?? ''],
    ],
    others: properties
      .filter((property) => property.verdict === 'fail' && property !== explained)
      .map(({ name, evidence: [first] }) => `${name}: ${first?.summary ?? ''}`),
    counts: countRows(judgement),
    notes: [
      ...notes.map((note): Row => ['note', note]),
      ...comparisonRows(comparison),
      ['reproducer', reproducer === undefined ? '' : `A single node shows this bug too: ${reproducer.seen}`],
      ['note', source?.stalls ?? ''],
      ['similar', story.isDiagnosisObserved ? (info.known ?? '') : ''],
    ],
    node: testedOf(info),
    replay: reproducer?.again ?? info.replay,
    report: `${info.directory}/report.html`,
    links: [...scenarioRows(judgement, info), ...links(info)],
  };
  return withNodeOutput(screen, {
    ...runOutput(judgement, info),
    atExit,
    isRelated: relatedTo(story, explained, facts),
  });
}

function storySteps({ steps }: Story, language: Language): ScreenStep[] {
  return steps.map((step) => screenStep(step, timeOf(step.atNs), language));
}

function screenStep(
  { sentence, mark, printed, isDecisive }: StoryStep,
  label: string,
  language: Language,
): ScreenStep {
  const waits = printed?.isEvidence === true ? printed.lines : [];
  return {
    label,
    text: sentence[language],
    isKey: mark !== undefined || waits.length > 0,
    ...(isDecisive === true && { isSetup: true }),
    quote: () => waits,
  };
}

/** Merges the steps of the story with the steps in the student's source, in order of time. */
function sourceSteps(story: Story, source: SourceStory, language: Language): ScreenStep[] {
  const failures = source.steps.filter(({ kind }) => kind === 'failure');
  // If the evidence points to a line, the source steps show the failure itself.
  const events = story.steps
    .filter(({ atNs }) => !failures.some((failure) => failure.atNs === atNs))
    .map((step) => ({
      ...screenStep(step, logTimeOf(step.atNs), language),
      ...(failures.length > 0 && { isKey: false, quote: () => [] }),
      atNs: step.atNs,
    }));
  const lines = source.steps.map((step) => ({
    label: logTimeOf(step.atNs),
    text: step.sentence,
    isKey: true,
    quote: (radius: number) => excerptLines(step, radius),
    atNs: step.atNs,
  }));
  return [...events, ...lines].toSorted((a, b) => a.atNs - b.atNs);
}

/** Names the other properties by outcome. The report says why each was inconclusive or skipped. */
function countRows({ properties, skipped, notJudged }: Judgement): Row[] {
  const having = (verdict: PropertyResult['verdict']): string[] =>
    properties.filter((each) => each.verdict === verdict).map(({ name }) => name);
  // A requirement of the plan, such as a fault, keeps its reason, because the user can enable it.
  const skippedNames = skipped
    .filter((check) => !isSubCheck(check))
    .map(({ name, reason }) =>
      notJudged.some((property) => property.name === name) ? name : `${name} (${reason})`,
    );
  return Object.entries({ passed: having('pass'), inconclusive: having('undecided'), skipped: skippedNames })
    .filter(([, names]) => names.length > 0)
    .map(([label, names]) => [label, `${names.length}: ${names.join(', ')}`]);
}

/** `replay` is the quickest way to see the failure again. If that is a reproducer, `rerun` repeats the whole run. */
function links(info: RunInfo): Row[] {
  const { reproducer, replay, playground } = info;
  const rows: Row[] = [
    ['rerun', reproducer === undefined ? '' : (replay ?? '')],
    ['recheck', replay === undefined ? checkCommand(info) : ''],
    ['playground', playground ?? ''],
  ];
  return rows.filter(([, text]) => text !== '');
}
