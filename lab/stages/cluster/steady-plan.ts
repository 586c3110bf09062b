/** Shortens the default plan to what episodes lack: steady load, and more data than any of them writes. */
import { withoutFaults } from '../../formats/plan/generate/fixed-scenarios.ts';
import { builtIn } from '../../formats/plan/generate/scenarios/source.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { quietPhaseName, type PlannedScenario } from '../../formats/plan/scenario/planned-scenario.ts';

/** A third of the default run, because the episodes have tried the other faults. */
const steadyLoadMs = 20_000;
/** The load runs this long before the first fault. */
const calmMs = 4_000;

/** The scenarios of the default plan that no episode has. */
const beyondEpisodes = ['maintenance/kill-1', quietPhaseName];

/** The scenarios of the core that replicate, transfer or reload all the data. A core has one variant of each state. */
const movingAllData = [
  'partitions/isolated-leader',
  'crashes/leader-loses-power',
  'installed-snapshot/write-and-kill',
  'installed-snapshot/disconnect',
  'joined/write-and-kill',
  'joined/disconnect',
  'crashes/full-disks',
  'crashes/restart-all',
];

/** The scenarios that move the data come last, so that the clients have written the most by then. */
export function steadyPlan(plan: Plan): Plan {
  const { omittedScenarios: _, scenarios = [], coverage, ...rest } = plan;
  const ofCore = (names: readonly string[]): PlannedScenario[] =>
    scenarios.filter(({ name, isCore }) => isCore === true && names.includes(name));
  const moving = ofCore(movingAllData);
  // The plan of one or two nodes has no core.
  if (moving.length === 0) return plan;
  const all = [withoutFaults(calmMs), ...ofCore(beyondEpisodes), shortOutage(), ...moving];
  return {
    ...rest,
    durationMs: steadyLoadMs,
    scenarios: all.map((scenario) => ({ ...scenario, isCore: true })),
    coverage: coverage.filter(({ name }) => name === 'operations-ok'),
  };
}

/** The search has run this outage for ten election timeouts, so here it ends once the majority is seen to serve. */
function shortOutage(): PlannedScenario {
  const { name, text } = builtIn('partitions/long-outage');
  return { name, text: `${text}\ntry wait progress` };
}
