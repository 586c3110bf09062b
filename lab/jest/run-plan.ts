import { suiting } from '../cluster/adapters/systems.ts';
import { drawPlan, randomSeed } from '../formats/plan/draw-plan.ts';
import { readPlanFile } from '../formats/plan/read-plan-file.ts';
import { openRun } from './open-run.ts';
import type { RunHistory } from './run-history.ts';
import type { NodeSettings } from './settings.ts';
import { outOfTime, requireTime } from './test-time.ts';

export interface PlanSettings extends NodeSettings {
  /** The number of nodes, if the plan does not name them. Default 3. */
  readonly nodes?: number;
  /** Operations a second, if the plan does not say. Default 200. */
  readonly rate?: number;
}

const rateDefault = 200;
const nodesDefault = 3;
const durationMsDefault = 10_000;

/**
 * Runs a plan file (docs/plan.md), written by hand or stored by an earlier run. Resolves with the history, also
 * if the cluster failed. Rejects with a `LabError`: `usage` for a file with a mistake, or a test whose time is
 * too short.
 */
export async function runPlan(file: string, settings: PlanSettings = {}): Promise<RunHistory> {
  const { nodes = nodesDefault, rate = rateDefault, seed = randomSeed() } = settings;
  const suited = await suiting(settings.speaks);
  const base = drawPlan({ seed, nodes, durationMs: durationMsDefault, kinds: [], rate, ...suited });
  const plan = await readPlanFile(file, base);
  requireTime(plan.durationMs);
  using time = outOfTime();
  const opened = await openRun(settings, plan);
  const finished = (async () => {
    const outcome = await opened.start(time.signal);
    const history = await opened.finish(outcome, plan);
    await outcome.removed;
    return history;
  })();
  // Awaited, since the end of this function stops the watch on the time.
  return await Promise.race([finished, time.expired]);
}
