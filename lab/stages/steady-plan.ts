/** Shortens the default plan to what episodes lack: steady load, and more data than any of them writes. */
import { builtIn } from '../formats/plan/generate/scenarios/source.ts';
import type { Plan } from '../formats/plan/plan.ts';
import type { PlannedScenario } from '../formats/plan/scenario/planned-scenario.ts';

/** A third of the default run, because the episodes have tried the other faults. */
const durationMs = 20_000;
/** The load runs this long before the first fault. */
const calmMs = 4_000;

/** These replicate, transfer or reload all the data. Each is the start of a name. */
const keptScenarios = [
  'partitions/isolated-leader',
  'crashes/leader-loses-power',
  'installed-snapshot/',
  'joined/',
  'crashes/full-disks',
  'crashes/restart-all',
];

export function steadyPlan(plan: Plan): Plan {
  const { omittedScenarios: _, scenarios = [], schedule, coverage, ...rest } = plan;
  const kept = scenarios.filter(
    ({ name, isCore }) => isCore === true && keptScenarios.some((start) => name.startsWith(start)),
  );
  // A cluster of one or two nodes runs none of them.
  if (kept.length === 0) return plan;
  const oneOfEachKind = new Map(schedule.map((step) => [step.fault.kind, step]));
  return {
    ...rest,
    durationMs,
    scenarios: [firstScenario(), ...kept.map(({ before: _step, ...scenario }) => scenario)],
    schedule: [...oneOfEachKind.values()].map((step) => ({ ...step, afterMs: calmMs })),
    coverage: coverage.filter(({ name }) => name === 'operations-ok'),
  };
}

/**
 * The outage needs no data, so the clients write the data for the other scenarios during it. The search has run it
 * for ten election timeouts, so here it ends once the majority is seen to serve.
 */
function firstScenario(): PlannedScenario {
  const { name, text } = builtIn('partitions/long-outage');
  return { name, text: `${text}\ntry wait progress`, isCore: true };
}
