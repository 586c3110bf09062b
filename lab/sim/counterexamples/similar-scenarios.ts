/** The scenarios in which a known harm is looked for again, on another Raft or without snapshots. */
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import type { Scenario } from '../../scenario/scenario.ts';

/** Each change shifts the timing, so one run without harm says little. */
const seeds = 3;
const neighboursMax = 9;

const linesOf = ({ actions }: Scenario): string[] => actions.map(({ text }) => text);

/** Returns the scenario with its own seed, and with the following ones. */
export function withSeeds(scenario: Scenario, count = seeds): Scenario[] {
  const first = scenario.seed ?? 1;
  return Array.from({ length: count }, (_, at) =>
    at === 0 ? scenario : scenarioFrom({ ...scenario, seed: first + at }, linesOf(scenario)),
  );
}

/** Adds to those some neighbours that lack one of the lines that run nodes, each with a further seed. */
export function similarScenarios(scenario: Scenario): Scenario[] {
  const lines = linesOf(scenario);
  const runs = [...lines.keys()].filter((at) => /^(?:try )?run /.test(lines[at] ?? '')).toReversed();
  const neighbours = Array.from({ length: neighboursMax }, (_, at) =>
    scenarioFrom(
      { ...scenario, seed: (scenario.seed ?? 1) + seeds + at },
      lines.filter((_line, position) => position !== runs[at]),
    ),
  );
  return [...withSeeds(scenario), ...neighbours];
}
