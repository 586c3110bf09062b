/** Says which scenarios of a run reached their states. */
import type { ScenarioOutcome } from '../../check/facts/scenarios.ts';
import { isEpisode } from '../../formats/plan/scenario/planned-scenario.ts';
import { wrapped } from './wrapped.ts';

export const outcomeWords: Readonly<Record<ScenarioOutcome['outcome'], string>> = {
  reached: 'reached',
  unconfirmed: 'not observed',
  missed: 'not reached',
  unfinished: 'not run',
  skipped: 'left out',
};

/** A longer list of names is cut. The report has them all. */
const namesMax = 12;

/** Counts every scenario once: "28 of 44 reached their state, 2 not reached, 14 left out". Empty if there are none. */
export function countScenarios(outcomes: readonly ScenarioOutcome[] = []): string {
  if (outcomes.length === 0) return '';
  return Object.entries(outcomeWords)
    .flatMap(([outcome, word]) => {
      const { length } = outcomes.filter((each) => each.outcome === outcome);
      if (outcome === 'reached') return `${length} of ${outcomes.length} reached their state`;
      return length === 0 ? [] : `${length} ${word}`;
    })
    .join(', ');
}

/** Gives the reasons for the scenarios that did not reach their state. */
export function scenarioGaps(outcomes: readonly ScenarioOutcome[] = []): string[] {
  const open = Map.groupBy(
    outcomes.filter(({ outcome }) => outcome !== 'reached'),
    ({ outcome, reason }) => `${outcomeWords[outcome]}, because ${reason}`,
  );
  return [...open].map(([why, own]) => `${why}: ${namesOf(own)}`);
}

/** Returns the counts and the reasons, for JUnit and Markdown. */
export function scenarioLines(outcomes: readonly ScenarioOutcome[], columns = 100): string[] {
  if (outcomes.length === 0) return [];
  const episodes = outcomes.filter(isEpisode).length;
  return [
    `Scenarios: ${countScenarios(outcomes)}${episodes === 0 ? '' : ` (${episodes} random)`}`,
    ...scenarioGaps(outcomes).flatMap((gap) => wrapped('  – ', gap, columns, 4)),
  ];
}

function namesOf(some: readonly ScenarioOutcome[]): string {
  const names = some.map(({ name, outcome, at }) => (outcome === 'missed' ? `${name} at ${at}` : name));
  return [
    ...names.slice(0, namesMax),
    ...(names.length > namesMax ? [`and ${names.length - namesMax} more`] : []),
  ].join(', ');
}
