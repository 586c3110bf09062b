/** Turns a scenario file into a plan. */
import { dataKinds } from '@raft-lab/workloads';
import { looksLikeScenario } from '../../../scenario/parse-scenario.ts';
import { usage } from '../../../support/lab-error.ts';
import { defaultWorkload, numberedNodes, type Plan } from '../plan.ts';
import { parseForPlan } from './plan-scenarios.ts';

const extension = '.scenario';

/** Enough to check availability, but too little to compact a log between two lines. */
export const rateByDefault = 20;

export function isScenarioFile(path: string): boolean {
  return path.toLowerCase().endsWith(extension);
}

/**
 * Checks the text of a file that is about to be read as something else. Some editors append `.txt` to every name.
 * @throws LabError `usage` if it is a scenario
 */
export function rejectMisnamedScenario(text: string, path: string): void {
  if (!looksLikeScenario(text)) return;
  const renamed = path.replace(/(?:\.scenario)?(?:\.\w+)?$/i, extension);
  throw usage(`${path} looks like a scenario, whose name must end in ${extension}. Rename it to ${renamed}.`);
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
      concurrency: clientsFor(size, nodes, rate),
    },
    schedule: [],
    scenarios: [{ name, text: scenario.text, idPrefix: 's' }],
    coverage: [
      { name: 'operations-ok', atLeast: 1 },
      { name: 'scenarios', atLeast: 1 },
    ],
  };
}

/** Two clients are pinned to each node, and the others follow the leader. */
export function clientsFor(nodes: number, voters: number, rate: number): number {
  return 2 * nodes + Math.min(8 * voters, Math.ceil(rate / 10));
}
