/** The table that says which scenarios of a run reached their states. */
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
const cellWidth = 32;

/** Returns a row for each state or topic, and then the reasons for everything that was not reached. */
export function scenarioLines(outcomes: readonly ScenarioOutcome[], columns = 100): string[] {
  if (outcomes.length === 0) return [];
  const run = outcomes.filter(({ outcome }) => outcome !== 'skipped');
  const isReached = ({ outcome }: ScenarioOutcome): boolean => outcome === 'reached';
  const share = (some: readonly ScenarioOutcome[]): string =>
    `${some.filter(isReached).length} of ${some.length}`;
  const groups = [...Map.groupBy(run, ({ name }) => name.replace(/\/.*/, ''))];
  const cells = groups.map(([group, own]) =>
    `${own.every(isReached) ? '✓' : '?'} ${group.padEnd(19)}${share(own)}`.padEnd(cellWidth),
  );
  const perRow = Math.max(1, Math.floor((columns - 4) / cellWidth));
  const rows = cells.flatMap((_, at) =>
    at % perRow === 0 ? `    ${cells.slice(at, at + perRow).join('')}`.trimEnd() : [],
  );
  const open = Map.groupBy(
    outcomes.filter((each) => !isReached(each)),
    ({ outcome, reason }) => `${outcomeWords[outcome]}, because ${reason}`,
  );
  return [
    `  Scenarios that reached their state: ${share(run)}`,
    ...rows,
    ...[...open].flatMap(([why, own]) => wrapped('    – ', `${why}: ${namesOf(own)}`, columns, 6)),
  ];
}

function namesOf(some: readonly ScenarioOutcome[]): string {
  const names = some.map(({ name, outcome, at }) => (outcome === 'missed' ? `${name} at ${at}` : name));
  return [
    ...names.slice(0, namesMax),
    ...(names.length > namesMax ? [`and ${names.length - namesMax} more`] : []),
  ].join(', ');
}
