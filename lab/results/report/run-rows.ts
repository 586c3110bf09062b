/** The rows that the screens of a run share, whatever its verdict. */
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Language } from '../../explain/story/text.ts';
import { comparisonRows } from './comparison.ts';
import type { Row } from './failure-screen.ts';
import { ruleViolationNote } from './headline.ts';
import type { RunInfo } from './run-info.ts';
import { countScenarios } from './scenario-table.ts';
import { describeUnreached } from './search-info.ts';

const unreachedShownMax = 30;

/** Counts the checks and the scenarios of a run that has not failed. */
export function totalRows({ properties, skipped, facts }: Judgement): Row[] {
  const passed = properties.filter(({ outcome }) => outcome === 'passed').length;
  const counts = Object.entries({
    passed,
    inconclusive: properties.length - passed,
    skipped: skipped.length,
  });
  return [
    ['checks', counts.flatMap(([word, count]) => (count === 0 ? [] : `${count} ${word}`)).join(', ')],
    ['scenarios', countScenarios(scenarioOutcomes(facts))],
  ];
}

export function noteRows(judgement: Judgement, info: RunInfo, language: Language): Row[] {
  return [
    ['note', ruleViolationNote(judgement)?.[language] ?? ''],
    ...comparisonRows(judgement.comparison),
    ...(info.notes ?? []).map((note): Row => ['note', note]),
    ['unreached', describeUnreached(info.search, unreachedShownMax)],
  ];
}

export function describeRequests({ facts }: Judgement): string {
  const count = (wanted: 'ok' | 'fail' | 'info'): string =>
    facts.operations.filter(({ outcome }) => outcome === wanted).length.toLocaleString('en-US');
  return `${count('ok')} succeeded, ${count('fail')} refused, ${count('info')} with an unknown outcome`;
}
