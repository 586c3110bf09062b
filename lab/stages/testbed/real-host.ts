/** The host that runs a node in processes or containers, in real time. */
import { finalOutage } from '../../check/facts/outage.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { describePosition } from '../../run/describe-position.ts';
import { Progress } from '../../run/progress.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { countOf } from '../../support/count-of.ts';
import { clusterStage } from '../cluster-stage.ts';
import { outcomeOf, type StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import { clusterSearcher } from '../search/cluster-search.ts';
import type { SelectedPlan } from '../selection/selected-plan.ts';
import { withShrunkFailure } from '../shrink/shrink-on-clusters.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { noSeparateClocks, withoutSearch, type RealHost, type Test } from './host.ts';
import { ensureChangesChecked } from './setup-cluster.ts';

export function realHost(node: BuiltNode): RealHost {
  return {
    clock: 'real',
    node,
    whyNot,
    runPlan: (...args) => runPlan(node, ...args),
    async openSearch(context, search) {
      await ensureChangesChecked(node, context);
      return clusterSearcher(node, context, search);
    },
  };
}

function whyNot(test: Test): Skip | undefined {
  if (test.kind === 'separate-clocks') return noSeparateClocks;
  return test.kind === 'search' && test.isOptional === true
    ? withoutSearch('a search on real clusters takes minutes')
    : undefined;
}

async function runPlan(
  node: BuiltNode,
  context: StageContext,
  selected: SelectedPlan,
  shrinksFailure: boolean,
): Promise<StageResult<CheckedRun>> {
  const plan = selected.realPlan ?? selected.plan;
  const progress = new Progress();
  const checked = await clusterStage(node, context, {
    ...selected,
    plan,
    onEvent(event) {
      progress.see(event);
      const position = describePosition(plan, progress, event.time);
      // Until the faults begin, the set-up says what it waits for.
      const { ok } = progress.counts;
      if (progress.phase !== 'start' || event.f === 'phase')
        context.onProgress?.(ok === 0 ? position : `${position} (${countOf(ok, 'operation')})`);
    },
  });
  if (outcomeOf(checked) !== 'failed' && context.signal.aborted) {
    context.onClusterInterrupted?.(finalOutage(checked.evidence.outcome.history));
    throw interrupted(`during the run ${checked.evidence.info.directory}`);
  }
  return shrinksFailure ? withShrunkFailure(node, context, checked) : checked;
}
