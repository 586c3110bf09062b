/** The core's own suite: a search of episodes, and a long run on real nodes. It applies to every node. */
import { guaranteesOfSpec } from '../cluster/node-spec.ts';
import { randomRunsStage } from './random-runs.ts';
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
  const precedesRun = stages?.includes('cluster') !== false;
  return searchStage(testbed, context, { ms, firstSeed, stalls, isOptional, hasCore: true, precedesRun });
}

function longRun(
  { testbed, request }: SuiteCall,
  context: StageContext,
  seed?: number,
): Promise<StageResult> {
  // A node of the lab's contract keeps the whole plan, many of whose scenarios need its messages under load.
  const isShort =
    !guaranteesOfSpec(testbed.node.spec).usesLabProtocols &&
    request.stages?.includes('search') !== false &&
    context.isThorough !== true;
  return randomRunsStage(testbed, context, seed, isShort);
}
