/** The phase `faults`: those of the plan or the driver, and then those that coverage and the checks still need. */
import { isTriggered, type Plan } from '../../formats/plan/plan.ts';
import { parsePlanned } from '../../formats/plan/scenario/plan-scenarios.ts';
import { forceFailovers } from '../failovers.ts';
import { revertWithinMs } from '../operator.ts';
import { writeBallast } from '../workload/unchecked-writes.ts';
import type { NextScenario, PhaseSettings, RunActors } from './inputs.ts';

/** A run with a plan of at least this length gives every check something to examine, even if that takes longer. */
const completeFromMs = 40_000;

export async function injectFaults(
  actors: RunActors,
  settings: PhaseSettings,
  { ballastBytes }: Plan['workload'],
): Promise<void> {
  const { context, clients, operator, nemesis } = actors;
  const { plan, recorder, signal } = context;
  const { conductor: driver, lacking, quietMsNeeded, nextScenario } = settings;
  if (ballastBytes !== undefined) await writeBallast(context, clients, ballastBytes);
  recorder.enter('faults');
  const leastMs = plan.schedule.some(isTriggered) ? 0 : plan.durationMs;
  await (driver?.drive() ?? Promise.all([nemesis.run(signal), context.sleep(leastMs)]));
  if (nextScenario !== undefined) await playFurtherScenarios(actors, nextScenario);

  // Finding what is missing needs the whole history in memory. A longer run is assumed to lack nothing.
  const mayExtend = (): boolean => recorder.hasAll && !context.isOver();
  const isPlanned = driver === undefined;
  if (lacking !== undefined && mayExtend()) {
    const unmet = (): readonly string[] => lacking(recorder.events);
    if (isPlanned && !context.guarantees.keepsTimeLimits) await forceFailovers(nemesis, unmet);
    const missing = unmet();
    // A change that could not be reverted may have left the spare node in the configuration.
    if (missing.some((name) => name === 'fault:membership' || name.startsWith('change:')))
      await operator.settle(revertWithinMs);
    await nemesis.schedule?.retry(missing, unmet);
  }
  if (quietMsNeeded === undefined || !isPlanned || leastMs < completeFromMs || !mayExtend()) return;
  // Give each check something to examine, if the plan has not.
  const quietMs = quietMsNeeded(recorder.events);
  await operator.provokeRejection();
  await context.sleep(quietMs);
}

async function playFurtherScenarios({ context, nemesis }: RunActors, next: NextScenario): Promise<void> {
  const { plan, recorder } = context;
  const { rounds } = nemesis;
  const scenarios = (plan.scenarios ??= []);
  while (rounds.isAsPlanned && recorder.hasAll) {
    const scenario = await next({ history: recorder.events, spares: rounds.spares });
    if (scenario === undefined) return;
    const at = scenarios.push(scenario) - 1;
    await rounds.run(parsePlanned(scenario, plan, at), false, false);
  }
}
