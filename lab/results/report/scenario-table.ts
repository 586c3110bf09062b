/** Says which scenarios of a run reached their states. */
import { isEpisode } from '../../formats/plan/scenario/planned-scenario.ts';
import type { ScenarioOutcome } from '../../check/facts/scenarios.ts';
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

/** Returns the number of scenarios that reached their state, and then the reasons for all others. */
export function scenarioLines(outcomes: readonly ScenarioOutcome[], columns = 100): string[] {
  if (outcomes.length === 0) return [];
  const run = outcomes.filter(({ outcome }) => outcome !== 'skipped');
  const isReached = ({ outcome }: ScenarioOutcome): boolean => outcome === 'reached';
  const reached = run.filter(isReached).length;
  const episodes = run.filter(isEpisode).length;
  const mark = reached > 0 && reached === run.length ? '✓' : '?';
  const open = Map.groupBy(
    outcomes.filter((each) => !isReached(each)),
    ({ outcome, reason }) => `${outcomeWords[outcome]}, because ${reason}`,
  );
  return [
    ...wrapped(
      `  ${mark} `,
      `${reached} of ${run.length} scenarios reached the situation that they test${episodes === 0 ? '' : ` (random episodes: ${episodes})`}`,
      columns,
      4,
    ),
    ...[...open].flatMap(([why, own]) => wrapped('  – ', `${why}: ${namesOf(own)}`, columns, 4)),
  ];
}

function namesOf(some: readonly ScenarioOutcome[]): string {
  const names = some.map(({ name, outcome, at }) => (outcome === 'missed' ? `${name} at ${at}` : name));
  return [
    ...names.slice(0, namesMax),
    ...(names.length > namesMax ? [`and ${names.length - namesMax} more`] : []),
  ].join(', ');
}
