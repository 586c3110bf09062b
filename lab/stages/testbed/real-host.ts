/** The host that runs a node in processes or containers, in real time. */
import { finalOutage } from '../../check/facts/outage.ts';
import { replayReproducer } from '../../conformance/reproducer/replay.ts';
import { testNode } from '../../conformance/runner/test-node.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { describePosition } from '../../run/describe-position.ts';
import { Progress } from '../../run/progress.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { countOf } from '../../support/count-of.ts';
import { clusterStage } from '../cluster-stage.ts';
import { outcomeOf, type StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import { clusterSearcher } from '../search/cluster-search.ts';
import type { SelectedPlan } from '../../teach/stages/selection.ts';
import { withShrunkFailure } from '../shrink/shrink-on-clusters.ts';
import { interrupted, readyTimeoutMs, toleratingCleanup, type StageContext } from '../stage.ts';
import { examineCluster } from '../../conformance/api/examine-cluster.ts';
import { noSeparateClocks, type Host, type Test } from './host.ts';
import { ensureChangesChecked } from './setup-cluster.ts';

export const searchRemedy = 'To search on real clusters, add --for 5m.';

export function realHost(node: BuiltNode): Host {
  return {
    clock: 'real',
    whyNot,
    examine: (context, options) => examineCluster(node, context, options),
    testCases: (context, cases, unfinished) =>
      testNode(toleratingCleanup(node, context), {
        ...context,
        cases,
        unfinished,
        readyTimeoutMs: readyTimeoutMs(context),
      }),
    replay: (context, reproducer, times) =>
      replayReproducer(reproducer, toleratingCleanup(node, context), {
        signal: context.signal,
        expected: context.expected,
        ...(times && { times }),
      }),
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
    ? { reason: 'a search on real clusters takes minutes', remedy: searchRemedy }
    : undefined;
}

async function runPlan(
  node: BuiltNode,
  context: StageContext,
  selected: SelectedPlan,
  file?: string,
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
      if (progress.phase !== 'start' || event.f === 'phase')
        context.onProgress?.(`${position} (${countOf(progress.counts.ok, 'operation')})`);
    },
  });
  if (outcomeOf(checked) !== 'failed' && context.signal.aborted) {
    context.onClusterInterrupted?.(finalOutage(checked.evidence.outcome.history));
    throw interrupted(`during the run ${checked.evidence.info.directory}`);
  }
  return file === undefined ? checked : withShrunkFailure(node, context, checked);
}
