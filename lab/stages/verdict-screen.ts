/** What the terminal says after the stages, if they have passed or were interrupted. */
import { listed } from '../check/format.ts';
import { isSubCheck, type SkippedCheck } from '../check/property.ts';
import { addSurvived, describeHappened } from '../check/survived.ts';
import { additionsRow } from '../results/report/additions.ts';
import type { Row } from '../results/report/failure-screen.ts';
import type { OutcomeScreen } from '../results/report/outcome-screen.ts';
import { hasRemedy } from '../results/report/skips.ts';
import { countOf } from '../support/count-of.ts';
import { exitCodeOf, outcomeOf, skippedChecks } from './result.ts';
import type { EndedStage, VerifyOutcome } from './run-stages.ts';
import { propertyPrefix } from './search/tally.ts';
import { notTestedIn, shownBy, untestedOf, untestedTopics, verdictHeadline } from './stage-lines.ts';

/** For a verdict without a screen of its own. That is no pass if a stage that the user asked for was skipped. */
export function passScreen(verdict: VerifyOutcome, links: readonly Row[] = []): OutcomeScreen {
  const { exitCode, stages } = verdict;
  const [first, ...others] = stages.flatMap(({ survived }) => survived?.counts ?? []);
  const unmet = stages.filter((stage) => exitCodeOf(stage) !== 0);
  const headline = verdictHeadline(verdict);
  return {
    verdict: exitCode === 0 ? 'pass' : 'undecided',
    headline,
    rows: [
      ...skipRows(unmet),
      ...[...new Set(stages.map(shownBy))].map((text): Row => ['held', unsaid(text, headline)]),
      ['survived', first === undefined ? '' : describeHappened(others.reduce(addSurvived, first))],
      ['not tested', untestedTopics(verdict)],
      ['skipped', countSkips(stages)],
      additionsRow(untestedOf(stages)?.additions),
      ...stages.flatMap(({ notes = [] }) => notes).map((note): Row => ['note', note]),
    ],
    details: skipRows(stages.filter((stage) => !unmet.includes(stage)).map(withAvoidableSkips)),
    links,
  };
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
