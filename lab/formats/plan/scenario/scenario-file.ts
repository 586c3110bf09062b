/** Turns a scenario file into a plan, and a plan's scenario into a file. */
import { dataKinds } from '@raft-lab/workloads';
import { defaultWorkload, numberedNodes, type Plan } from '../plan.ts';
import { parseForPlan } from './plan-scenarios.ts';
import type { PlannedScenario } from './planned-scenario.ts';

const extension = '.scenario';

/** Enough to check availability, but too little to compact a log between two lines. */
const rateByDefault = 20;

export function isScenarioFile(path: string): boolean {
  return path.toLowerCase().endsWith(extension);
}

/**
 * Returns a plan that is inconclusive unless the scenario reaches its state.
 * @param base supplies the seed, the timeouts and the default number of voters
 */
export function scenarioPlan(text: string, file: string, base: Plan): Plan {
  const name =
    file
      .replace(/^.*[/\\]/, '')
      .slice(0, -extension.length)
      .slice(0, 64) || 'scenario';
  const scenario = parseForPlan(text, { file, nodes: base.voters.length, timeoutMs: base.electionMs[1] });
  const { nodes, rate = rateByDefault, seed = base.seed, compactEvery = base.snapshotEntries } = scenario;
  const size = nodes + scenario.spares;
  return {
    ...base,
    seed,
    snapshotEntries: compactEvery,
    nodes: numberedNodes(size),
    voters: numberedNodes(nodes),
    durationMs: 1,
    workload: {
      ...base.workload,
      name: defaultWorkload,
      keylessWrites: true,
      data: dataKinds,
      rate,
      concurrency: 2 * size + Math.min(8 * nodes, Math.ceil(rate / 10)),
    },
    schedule: [],
    scenarios: [{ name, text: scenario.text, idPrefix: 's' }],
    coverage: [
      { name: 'operations-ok', atLeast: 1 },
      { name: 'scenarios', atLeast: 1 },
    ],
  };
}

/** Returns the text with which a scenario runs alone, on the cluster and under the load of its plan. */
export function scenarioFileOf(
  { text }: PlannedScenario,
  { voters, workload, scenarios = [] }: Plan,
): string {
  const settings = [`nodes ${voters.length}`, `rate ${Math.ceil(workload.rate)}`];
  const warmUp = scenarios.length > 1 ? ['sleep 2s # The clients write some data first.'] : [];
  const lines = text
    .trimEnd()
    .split('\n')
    .filter((line) => !/^\s*(?:nodes|rate)\s/.test(line));
  const first = lines.findIndex((line) => !line.startsWith('#'));
  return `${lines.toSpliced(first, 0, ...settings, ...warmUp).join('\n')}\n`;
}
