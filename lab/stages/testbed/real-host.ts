/** The host that runs a node in processes or containers, in real time. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { clusterStage, unlessInterrupted } from '../cluster/cluster-stage.ts';
import { clusterSearcher } from '../search/cluster-search.ts';
import { noSeparateClocks, withoutSearch, type RealHost, type Test } from './host.ts';
import { ensureChangesChecked } from './setup-cluster.ts';

export function realHost(node: BuiltNode): RealHost {
  return {
    clock: 'real',
    node,
    whyNot: (test) => whyNot(node, test),
    async runPlan(context, selected, shrinksFailure) {
      const run = {
        ...selected,
        plan: selected.realPlan ?? selected.plan,
        isOneCluster: true,
        shrinksFailure,
      };
      return unlessInterrupted(await clusterStage(node, context, run), context);
    },
    async openSearch(context, search) {
      await ensureChangesChecked(node, context);
      return clusterSearcher(node, context, search);
    },
  };
}

function whyNot({ program }: BuiltNode, test: Test): Skip | undefined {
  if (test.kind === 'separate-clocks' && program.kind === 'compose') return noSeparateClocks;
  return test.kind === 'search' && test.isOptional === true
    ? withoutSearch('a search on real clusters takes minutes')
    : undefined;
}
