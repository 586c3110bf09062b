/** What the terminal says after the stages, if they have passed or were interrupted. */
import { listed } from '../check/format.ts';
import { isSubCheck, type SkippedCheck } from '../check/property.ts';
import { addSurvived, describeHappened } from '../check/survived.ts';
import { describeUntested } from '../check/untested.ts';
import type { Language } from '../explain/story/text.ts';
import { additionsRow } from '../results/report/additions.ts';
import type { Row } from '../results/report/failure-screen.ts';
import { runHeadline } from '../results/report/headline.ts';
import { heldGroups } from '../results/report/held.ts';
import type { OutcomeScreen } from '../results/report/outcome-screen.ts';
import { testedOf } from '../results/report/run-info.ts';
import { noteRows, totalRows } from '../results/report/run-rows.ts';
import { groupSkips, hasRemedy } from '../results/report/skips.ts';
import { countOf } from '../support/count-of.ts';
import {
  exitCodeOf,
  outcomeOf,
  passedRun,
  skippedChecks,
  type CheckedRun,
  type StageResult,
} from './result.ts';
import { verdictOf, type EndedStage, type VerifyOutcome } from './run-stages.ts';
import { propertyPrefix } from './search/tally.ts';
import { notTestedIn, shownBy, untestedOf, untestedTopics, verdictHeadline } from './stage-lines.ts';

interface PassOptions {
  readonly links?: readonly Row[];
  /** The node that was tested, unless the command has named it. */
  readonly node?: string;
  /** Whether the command takes a plan, and so lets the user follow the remedies of skipped properties. */
  readonly takesPlan?: boolean;
  /** For the sentences about a single run. */
  readonly language?: Language;
}

/**
 * For a verdict without a screen of its own. That is no pass if a stage that the user asked for was skipped. A single
 * run is described in more detail than one of several stages.
 */
export function passScreen(
  verdict: VerifyOutcome,
  { links = [], node = '', takesPlan = false, language = 'en' }: PassOptions = {},
): OutcomeScreen {
  const { exitCode, stages } = verdict;
  const [run] = stages.length === 1 ? stages.map(passedRun) : [];
  const [first, ...others] = stages.flatMap(({ survived }) => survived?.counts ?? []);
  const unmet = stages.filter((stage) => exitCodeOf(stage) !== 0);
  const headline = verdictHeadline(verdict);
  const held = run ? heldIn(run) : [...new Set(stages.map(shownBy))].map((text) => unsaid(text, headline));
  const met = stages.filter((stage) => !unmet.includes(stage));
  const avoidable = met.map(withAvoidableSkips);
  return {
    verdict: exitCode === 0 ? 'pass' : 'undecided',
    headline,
    rows: [
      ...skipRows(unmet),
      ...met.map(({ caveat = '' }): Row => ['but', caveat]),
      ['node', node],
      ...held.map((text): Row => ['held', text]),
      ['survived', first === undefined ? '' : describeHappened(others.reduce(addSurvived, first))],
      ...(run ? totalRows(run.judgement) : []),
      [
        'not tested',
        run && language !== 'en' ? describeUntested(run.judgement)[language] : untestedTopics(verdict),
      ],
      ['skipped', run ? '' : countSkips(stages)],
      additionsRow(untestedOf(stages)?.additions),
      ...(run
        ? noteRows(run.judgement, run.info, language)
        : stages.flatMap(({ notes = [] }) => notes).map((note): Row => ['note', note])),
    ],
    details: run ? skipRowsOfRun(run, takesPlan) : skipRows(avoidable),
    links,
  };
}

/** The screen with which `test`, `replay` and `check` end if their run has passed. */
export function runPassScreen(stage: StageResult<CheckedRun>, language: Language = 'en'): OutcomeScreen {
  const { judgement, info } = stage.evidence;
  const links: Row[] = [
    ['replay', info.replay ?? ''],
    ['report', stage.report ?? ''],
  ];
  const verdict = {
    ...verdictOf([{ ...stage, name: 'run', ms: 0 }]),
    headline: runHeadline(judgement, info.source)[language],
  };
  return passScreen(verdict, { links, node: testedOf(info), takesPlan: true, language });
}

/** The first check of safety and of progress stand for the others. */
function heldIn({ judgement: { properties } }: CheckedRun): string[] {
  const groups = heldGroups(
    properties.filter(({ concern }) => concern === 'safety' || concern === 'liveness'),
  );
  return groups.map(({ checks }) => checks[0]?.sentence ?? '');
}

function skipRowsOfRun({ judgement: { skipped, notJudged } }: CheckedRun, takesPlan: boolean): Row[] {
  const skips = skipped
    .filter((skip) => !isSubCheck(skip) && hasRemedy(skip))
    .filter(({ name }) => takesPlan || notJudged.every((property) => property.name !== name));
  return groupSkips(skips).map(({ names, why }) => ['skipped', `${names}: ${why}`]);
}

export function interruptScreen(verdict: VerifyOutcome, links: readonly Row[]): OutcomeScreen {
  const rows = (verdict.stopped ?? []).map(({ name, ms, position }): Row => [
    name,
    `stopped after ${Math.round(ms / 1_000)} s${position === '' ? '' : `: ${position}`}`,
  ]);
  return { verdict: 'undecided', headline: verdictHeadline(verdict), rows, links };
}

/** Returns the sentences of a text that the headline lacks. */
function unsaid(text: string, headline: string): string {
  return text
    .split(/(?<=\.) /)
    .filter((sentence) => !headline.includes(sentence))
    .join(' ');
}

function countSkips(stages: readonly EndedStage[]): string {
  const whole = stages.filter((stage) => outcomeOf(stage) === 'skipped');
  const { length } = stages.filter((stage) => !whole.includes(stage)).flatMap(skippedChecks);
  const parts = [...whole.map(({ name }) => name), ...(length === 0 ? [] : [countOf(length, 'check')])];
  return parts.length === 0 ? '' : `${listed(parts)}; the report says why`;
}

/** The remedies for the properties of a run ask for another plan, which only `test` takes. */
function withAvoidableSkips(stage: EndedStage): EndedStage {
  const properties = stage.run?.results.notJudged.map(({ name }) => name);
  const isProperty = (skip: SkippedCheck): boolean =>
    properties === undefined
      ? skip.name.startsWith(propertyPrefix)
      : isSubCheck(skip) || properties.includes(skip.name);
  const checks = skippedChecks(stage).filter((skip) => hasRemedy(skip) && !isProperty(skip));
  return { ...stage, checks };
}

function skipRows(stages: readonly EndedStage[]): Row[] {
  return stages
    .flatMap((stage) => notTestedIn(stage).map((entry): Row => [stage.name, `skipped: ${entry}`]))
    .filter(([, entry], at, all) => all.findIndex(([, other]) => other === entry) === at);
}
