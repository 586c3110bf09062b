/** The order of a selection: its API checks, then its test cases, then its plans, up to the first that do not pass. */
import { nodesStart } from '../../conformance/api/checks/start.ts';
import { withoutFeatures } from '../../conformance/harness/outcome.ts';
import type { Feature } from '../../formats/history/features.ts';
import type { ApiEvidence } from '../api-stage.ts';
import type { ConformanceEvidence } from '../conformance-stage.ts';
import { isUnmet, outcomeOf, skippedStage, type StageResult } from '../result.ts';
import { featureSkip, type StageContext, type TestedProgram } from '../stage.ts';
import type { PlanEvidence } from './plan-stage.ts';
import type { Selection } from './selection.ts';

/** The result of each kind of test that ran. */
export interface SelectionEvidence {
  /** The features of `needs` that the node does not list. */
  missing?: readonly string[];
  api?: StageResult<ApiEvidence>;
  cases?: StageResult<ConformanceEvidence>;
  /** The last run. */
  run?: StageResult<PlanEvidence>;
}

export type SelectionResult = StageResult<Readonly<SelectionEvidence>>;

/** Runs each kind of test on one node. */
export interface Testers<Options> {
  api(context: StageContext, checks: Selection['api'], options: Options): Promise<StageResult<ApiEvidence>>;
  cases(
    context: StageContext,
    cases: Selection['cases'],
    options: Options,
    features: readonly Feature[],
  ): Promise<StageResult<ConformanceEvidence>>;
  plan(
    context: StageContext,
    plan: Selection['plans'][number],
    options: Options,
  ): Promise<StageResult<PlanEvidence>>;
}

/** The returned function can run many selections, and asks the node for its features only once. */
export function selectionRunner<Options extends { readonly name: string }>(
  node: TestedProgram,
  testers: Testers<Options>,
): (context: StageContext, selection: Selection, options: Options) => Promise<SelectionResult> {
  let features: readonly Feature[] | undefined;

  async function checkApi(
    context: StageContext,
    api: Selection['api'],
    options: Options,
  ): Promise<StageResult<ApiEvidence>> {
    const result = await testers.api(context, [...new Set([nodesStart, ...api])], options);
    if (!isUnmet(result)) ({ features } = result.evidence);
    // A node that merely starts has passed nothing that was selected.
    const checks = result.checks.filter(
      ({ name, outcome }) => outcome !== 'passed' || api.some((check) => check.name === name),
    );
    return { ...result, checks };
  }

  async function* resultsOf(
    context: StageContext,
    { api, cases, plans, needs }: Selection,
    options: Options,
    evidence: SelectionEvidence,
  ): AsyncGenerator<StageResult> {
    if (needs.length > 0 && features === undefined)
      yield checkApi({ ...context, onProgress: undefined }, [], options);
    const missing = needs.filter((need) => features?.some((feature) => feature === need) !== true);
    if (missing.length > 0) {
      evidence.missing = missing;
      yield skippedStage(options.name, 'feature', featureSkip(node, withoutFeatures(missing)));
      return;
    }
    if (api.length > 0) yield (evidence.api = await checkApi(context, api, options));
    if (cases.length > 0) evidence.cases = await testers.cases(context, cases, options, features ?? []);
    const fallsBack = plans.some(({ isFallback }) => isFallback) && needsFallback(evidence.cases);
    if (evidence.cases !== undefined && !fallsBack) yield evidence.cases;
    for (const plan of plans.filter(({ isFallback }) => fallsBack || isFallback !== true))
      yield (evidence.run = await testers.plan(context, plan, options));
  }

  return async (context, selection, options) => {
    const evidence: SelectionEvidence = {};
    const results: StageResult[] = [];
    for await (const result of resultsOf(context, selection, options, evidence)) {
      results.push(result);
      if (isUnmet(result)) break;
    }
    return { summary: '', ...results.at(-1), checks: results.flatMap(({ checks }) => checks), evidence };
  };
}

/** Whether no test case applies to the node, or the lab cannot read its messages and at least half gave no verdict. */
function needsFallback(cases: SelectionEvidence['cases']): boolean {
  if (cases === undefined) return true;
  const { results } = cases.evidence;
  const applicable = results.filter((result) => result.outcome !== 'skipped' || result.skipCause !== 'node');
  const isUnreadable = results.some((result) =>
    result.outcome === 'skipped'
      ? result.skipCause === 'unmapped'
      : result.outcome === 'inconclusive' && result.isCourseCode === true,
  );
  const passed = results.filter(({ outcome }) => outcome === 'passed');
  return (
    applicable.length === 0 ||
    (isUnreadable && outcomeOf(cases) !== 'failed' && 2 * passed.length <= applicable.length)
  );
}
