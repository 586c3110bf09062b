/** A host runs tests on one node: in processes or containers, or in virtual time. */
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { CheckedRun, StageResult } from '../result.ts';
import type { Search, Searcher } from '../search/search.ts';
import type { Purpose, SelectedPlan } from '../selection/selected-plan.ts';
import type { StageContext } from '../stage.ts';

/** What the choice of a host depends on. */
export type Test = Purpose &
  (
    | { readonly kind: 'api' | 'case' | 'separate-clocks' }
    | { readonly kind: 'plan'; readonly plan: Plan }
    | { readonly kind: 'search'; readonly isOptional?: boolean | undefined }
  );

export const noSeparateClocks: Skip = {
  reason: 'the services of a Compose file keep their own clocks',
  remedy: 'For separate clocks, run the nodes from a command or an image.',
};

const searchRemedy = 'To search on real clusters, add --for 5m.';

export const withoutSearch = (reason: string): Skip => ({ reason, remedy: searchRemedy });

/** Every host runs plans and searches. A suite runs its other tests on the host's `node` or `simulator`. */
export type Host<Simulator = unknown> = RealHost | VirtualHost<Simulator>;

interface PlanHost {
  /** Returns undefined if the host can run the test. */
  whyNot(test: Test): Skip | undefined;
  /** Resolves with the reason if the run shows that the plan needs another host. */
  runPlan(
    context: StageContext,
    plan: SelectedPlan,
    shrinksFailure: boolean,
  ): Promise<StageResult<CheckedRun> | string>;
  openSearch(context: StageContext, search: Search): Promise<Searcher>;
}

export interface RealHost extends PlanHost {
  readonly clock: 'real';
  readonly node: BuiltNode;
}

export interface VirtualHost<Simulator = unknown> extends PlanHost {
  readonly clock: 'virtual';
  /** The core never looks inside it. Each suite states what it needs of it. */
  readonly simulator: Simulator;
  /** Whether the simulated code is the user's own, and not the reference node. */
  readonly runsOwnCode: boolean;
  /** Why the node's messages cannot be mapped. If the field exists, it overrides that of a real start, which varies. */
  readonly unmapped?: string | undefined;
}
