/** The scenarios in which a known harm is looked for again, on another Raft or without snapshots. */
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import { type Scenario, linesOf } from '../../scenario/scenario.ts';

/** Each change shifts the timing, so one run without harm says little. */
const seeds = 3;
const neighboursMax = 9;

/** Returns the scenario with its own seed, and with the following ones. */
export function withSeeds(scenario: Scenario, count = seeds): Scenario[] {
  const first = scenario.seed ?? 1;
  return Array.from({ length: count }, (_, at) =>
    at === 0 ? scenario : scenarioFrom({ ...scenario, seed: first + at }, linesOf(scenario)),
  );
}

/**
 * Returns some neighbours, each with a further seed. In the first, each node takes over before the last line, because
 * another Raft may lose its leader where this one does not. Each of the others lacks a line that runs a node, if one is left.
 */
export function similarScenarios(scenario: Scenario): Scenario[] {
  const lines = linesOf(scenario);
  const takeovers = ['n1', 'n2', 'n3']
    .slice(0, scenario.nodes)
    .map((node) =>
      lines.toSpliced(
        -1,
        0,
        'try run leader with all for 2 round-trips, drop responses',
        `try elect ${node} with all`,
      ),
    );
  const shorter = [...lines.keys()]
    .filter((at) => /^(?:try )?run /.test(lines[at] ?? ''))
    .map((at) => lines.toSpliced(at, 1));
  const edited = [...takeovers, ...shorter.toReversed()];
  return Array.from({ length: neighboursMax }, (_, at) =>
    scenarioFrom({ ...scenario, seed: (scenario.seed ?? 1) + seeds + at }, edited[at] ?? lines),
  );
}
