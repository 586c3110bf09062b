/** What the terminal says about a run that was interrupted before it had a verdict. */
import { describeOutages, finalOutage } from '../../check/facts/outage.ts';
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Language } from '../../explain/story/text.ts';
import { ruleViolationNote } from './headline.ts';
import type { OutcomeScreen } from './outcome-screen.ts';
import { interruptedNote, type RunInfo } from './run-info.ts';
import { describeRequests } from './run-rows.ts';
import { countScenarios } from './scenario-table.ts';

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
    links: [['report', `${info.directory}/report.html`]],
  };
}
