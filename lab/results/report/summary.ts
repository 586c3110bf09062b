/** What the terminal says about a run that has passed or was interrupted. `run-failure.ts` explains any other run. */
import { describeOutages, finalOutage } from '../../check/facts/outage.ts';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { isSubCheck } from '../../check/property.ts';
import { describeHappened, survivedIn } from '../../check/survived.ts';
import { describeUntested } from '../../check/untested.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Language } from '../../explain/story/text.ts';
import { additionsRow } from './additions.ts';
import type { Row } from './failure-screen.ts';
import { headline, ruleViolationNote } from './headline.ts';
import { heldGroups } from './held.ts';
import type { OutcomeScreen } from './outcome-screen.ts';
import { interruptedNote, testedOf, type RunInfo } from './run-info.ts';
import { describeRequests, noteRows, totalRows } from './run-rows.ts';
import { countScenarios } from './scenario-table.ts';
import { groupSkips, hasRemedy } from './skips.ts';

export function runPassScreen(judgement: Judgement, info: RunInfo, language: Language = 'en'): OutcomeScreen {
  // The first check of safety and of progress stand for the others.
  const held = heldGroups(
    judgement.properties.filter(({ concern }) => concern === 'safety' || concern === 'liveness'),
  );
  const skips = judgement.skipped.filter((skip) => !isSubCheck(skip) && hasRemedy(skip));
  return {
    verdict: 'pass',
    headline: headline(judgement)[language],
    rows: [
      ['node', testedOf(info)],
      ...held.map(({ checks }): Row => ['held', checks[0]?.sentence ?? '']),
      ['survived', describeHappened(survivedIn(judgement.facts))],
      ...totalRows(judgement),
      ['not tested', describeUntested(judgement)[language]],
      additionsRow(info.additions),
      ...noteRows(judgement, info, language),
    ],
    details: groupSkips(skips).map(({ names, why }) => ['skipped', `${names}: ${why}`]),
    links: [['replay', info.replay ?? ''], reportLink(info)],
  };
}

export function runInterruptScreen(
  judgement: Judgement,
  info: RunInfo,
  language: Language = 'en',
): OutcomeScreen {
  const { facts } = judgement;
  const { notes = [] } = info;
  return {
    verdict: 'undecided',
    headline:
      `Interrupted before the run had a verdict. ${describeOutages([finalOutage(facts.history)])}`.trim(),
    rows: [
      ['note', ruleViolationNote(judgement)?.[language] ?? ''],
      [
        'requests',
        facts.phases.has('faults')
          ? describeRequests(judgement)
          : 'none, because no cluster had become ready',
      ],
      ['scenarios', facts.operations.length === 0 ? '' : countScenarios(scenarioOutcomes(facts))],
    ],
    details: notes.filter((note) => note !== interruptedNote).map((note) => ['note', note]),
    links: [reportLink(info)],
  };
}

function reportLink({ directory }: RunInfo): Row {
  return ['report', `${directory}/report.html`];
}
