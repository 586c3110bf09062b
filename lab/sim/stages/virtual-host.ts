/** The host that runs a node in the simulator. */
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import type { Judgement } from '../../check/verdict.ts';
import { plannedFaults } from '../../formats/plan/scenario/plan-scenarios.ts';
import { kindsWhere } from '../../scenario/fault-traits.ts';
import { planResult } from '../../stages/selection/plan-outcome.ts';
import type { Simulator } from '../simulator/simulator.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { type Simulation, explainedByShrunkRun } from './simulated-run.ts';
import { virtualSearcher, type OpenPool } from './virtual-search.ts';
import type { SelectedPlan } from '../../stages/selection/selected-plan.ts';
import { shrinkInSimulator } from './shrink-in-simulator.ts';
import { interrupted, type StageContext } from '../../stages/stage.ts';
import type { Host, Test, VirtualHost } from '../../stages/testbed/host.ts';

/** @param openPool without it, a search runs its seeds in this thread */
export function virtualHost(simulation: Simulation, openPool?: OpenPool): VirtualHost<Simulator> {
  const { simulator } = simulation;
  return {
    clock: 'virtual',
    simulator,
    runsOwnCode: simulator.sources !== undefined,
    ...('unmapped' in simulator && { unmapped: simulator.unmapped }),
    whyNot: (test) => whyNot(simulator, test),
    runPlan: (...args) => runPlan(simulation, ...args),
    openSearch: (context, search) => Promise.resolve(virtualSearcher(simulation, context, search, openPool)),
  };
}

const exactFaults = kindsWhere(({ simulation }) => simulation === 'exact');
const needsReal = (reason: string): Skip => ({ reason, remedy: 'Run it on real nodes.' });
const endToEnd = needsReal("it also tests the node's sockets and files");

function whyNot(simulator: Simulator, test: Test): Skip | undefined {
  const { isCheckpoint = false, isEndToEnd = false } = test;
  if (isEndToEnd) return endToEnd;
  if (simulator.forbiddenCall !== undefined && !isCheckpoint)
    return { reason: 'a call in the node escapes virtual time', remedy: simulator.forbiddenCall };
  switch (test.kind) {
    case 'api':
      // The API checks of a checkpoint are about Raft, and not about the HTTP server.
      return isCheckpoint && 'examine' in simulator ? undefined : endToEnd;
    case 'plan': {
      const faults = simulator.replacesCluster === true ? exactFaults : simulator.planFaults;
      if (faults === undefined) return endToEnd;
      const inexact = plannedFaults(test.plan).find((fault) => !faults.includes(fault.kind));
      return inexact && needsReal(`the fault ${inexact.kind} is not simulated`);
    }
    case 'case':
    case 'separate-clocks':
    case 'search':
      return undefined;
  }
}

/** The run has no faults but those of its plan, so that it is as hard as on a real cluster. */
async function runPlan(
  { simulator, store }: Simulation,
  context: StageContext,
  { plan, name, fixed }: SelectedPlan,
  shrinksFailure: boolean,
): ReturnType<Host['runPlan']> {
  const { signal, expected } = context;
  const mode = { stalls: false, reliable: true };
  const run = await simulator.run({ plan, mode, expected, signal });
  if (signal.aborted) throw interrupted('during a simulated run');
  const judgement = reportedJudgement(run.judgement);
  if (isDecided(judgement)) {
    const explained = await run.explain({ shrink: false, signal });
    const shrinks = shrinksFailure && context.shrinks !== false && judgement.verdict === 'fail';
    const shrunkScenario = shrinks
      ? await shrinkInSimulator(simulator, context, { ...run, mode })
      : undefined;
    const saved = await store.saveRun(context, run, {
      mode,
      name,
      fixed,
      details: { ...explained, shrunkScenario },
    });
    return explainedByShrunkRun({ simulator, store }, context, saved, mode);
  }
  return run.limit === undefined
    ? 'the simulated run did not decide everything'
    : `the simulation reached its limit on ${run.limit.kind}`;
}

/** A second simulation would end in the same way, so whatever the first leaves open needs real time. */
function isDecided(judgement: Judgement): boolean {
  const ended = planResult(judgement);
  if (ended.outcome !== 'passed') return ended.outcome === 'failed';
  // A simulation stops when a node exits, even if the plan is not judged by that.
  return ended.unchecked?.length === 0 && !judgement.facts.history.some(({ f }) => f === 'exit');
}
