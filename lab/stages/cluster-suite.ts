/** The core's own suite: a search of episodes, and a long run on real nodes. It applies to every node. */
import { guaranteesOfSpec } from '../cluster/node-spec.ts';
import { clusterStage, unlessInterrupted } from './cluster/cluster-stage.ts';
import { generatedRun } from './cluster/plan-run.ts';
import { steadyPlan } from './cluster/steady-plan.ts';
import type { StageResult } from './result.ts';
import { searchStage } from './search/search-stage.ts';
import type { StageContext } from './stage.ts';
import type { Suite, SuiteCall } from './suite.ts';
import { isHost } from './testbed/testbed.ts';

export const clusterSuite: Suite = {
  stages: ['search', 'cluster'],
  load: () =>
    Promise.resolve({
      open: (call) => ({ run: (stage, ...rest) => (stage === 'search' ? search : longRun)(call, ...rest) }),
    }),
};

function search(
  { testbed, request: { stages, searchMs: ms, stalls = true } }: SuiteCall,
  context: StageContext,
  firstSeed?: number,
): Promise<StageResult> {
  const isOptional = (stages ?? ms) === undefined && context.isThorough !== true && isHost(testbed.virtual);
  return searchStage(testbed, context, { ms, firstSeed, stalls, isOptional, hasCore: true });
}

async function longRun(
  { testbed: { node }, request }: SuiteCall,
  context: StageContext,
  seed?: number,
): Promise<StageResult> {
  // A node of the lab's contract keeps the whole plan, many of whose scenarios need its messages under load.
  const isShort =
    !guaranteesOfSpec(node.spec).usesLabProtocols &&
    request.stages?.includes('search') !== false &&
    context.isThorough !== true;
  const run = await generatedRun(node.spec, { seed });
  const result = await clusterStage(node, context, {
    ...run,
    plan: isShort ? steadyPlan(run.plan) : run.plan,
    watcher: context.runWatcher,
    shrinksFailure: true,
  });
  return unlessInterrupted(result, context);
}
