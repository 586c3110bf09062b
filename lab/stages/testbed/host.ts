/** A host runs tests on one node: in processes or containers, or in virtual time. */
import type { ApiCheck } from '../../conformance/api/check.ts';
import type { CheckFinding } from '../../conformance/api/finding.ts';
import type { CheckName } from '../../conformance/harness/outcome.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import type { Reproducer } from '../../conformance/reproducer/reproducer.ts';
import type { UnfinishedNode } from '../../conformance/runner/node-profiles.ts';
import type { TestResult } from '../../conformance/runner/test-result.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import type { Simulator } from '../../sim/simulator/simulator.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { ApiEvidence } from '../../conformance/stages/evidence.ts';
import type { StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import type { Search, Searcher } from '../search/search.ts';
import type { Purpose, SelectedPlan } from '../../teach/stages/selection.ts';
import type { StageContext } from '../stage.ts';

/** What the choice of a host depends on. */
export type Test = Purpose &
  (
    | { readonly kind: 'api' }
    | { readonly kind: 'case'; readonly testCase?: TestCase }
    | { readonly kind: 'plan'; readonly plan: Plan }
    | { readonly kind: 'separate-clocks' }
    | { readonly kind: 'search'; readonly isOptional?: boolean | undefined }
  );

export const noSeparateClocks: Skip = {
  reason: 'the lab cannot stop the clock of a real process',
  remedy: 'Separate clocks need virtual time: name a raft.go, a starter or the reference node.',
};

export interface ApiOptions {
  readonly checks: readonly ApiCheck[];
  /** Whether the node may be a student's unfinished work, which should fail soon if it elects no leader. */
  readonly isCoursework?: boolean;
  /** Whether a later stage changes the membership. A real host then checks the adapter's changes on the same cluster. */
  readonly checksChanges?: boolean;
  readonly onFinding?: (finding: CheckFinding) => void;
}

export interface Host {
  readonly clock: 'real' | 'virtual';
  /** Returns undefined if the host can run the test. */
  whyNot(test: Test): Skip | undefined;
  examine(
    context: StageContext,
    options: ApiOptions,
  ): Promise<ApiEvidence & { readonly wasOverloaded?: true }>;
  /** @throws NodeNotTestable if the node does not start or respond */
  testCases(
    context: StageContext,
    cases: readonly TestCase[],
    unfinished?: UnfinishedNode,
  ): AsyncIterable<TestResult>;
  /**
   * Replays a reproducer, `times` times in parallel. Absent if the host repeats a test case exactly anyway.
   * @throws NodeNotTestable if the node does not start or respond
   */
  replay?(context: StageContext, reproducer: Reproducer, times?: number): Promise<TestResult<CheckName>>;
  /**
   * Resolves with the reason if the run shows that the plan needs another host.
   * @param reproducerFile set if a failure is to be shrunk
   */
  runPlan(
    context: StageContext,
    plan: SelectedPlan,
    reproducerFile?: string,
  ): Promise<StageResult<CheckedRun> | string>;
  openSearch(context: StageContext, search: Search): Promise<Searcher>;
}

export interface VirtualHost extends Host {
  readonly simulator: Simulator;
}
