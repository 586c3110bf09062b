/** Runs a selection: its API checks, test cases, search and plans, in this order, up to the first that do not pass. */
import { withoutFeatures } from '../../conformance/harness/outcome.ts';
import type { Feature } from '../../formats/plan/features.ts';
import { excusingPauses } from '../../formats/plan/generate/plan-shape.ts';
import { selectedApiStage } from '../../conformance/api/api-stage.ts';
import { conformanceStage, type ConformanceOptions } from '../../conformance/stages/conformance-stage.ts';
import type { ConformanceEvidence } from '../../conformance/stages/evidence.ts';
import type { ApiEvidence, ApiOptions } from '../../conformance/api/examination.ts';
import { isUnmet, skippedStage, type StageResult } from '../../stages/result.ts';
import { searchStage } from '../../stages/search/search-stage.ts';
import { untestedOf } from '../../stages/stage-lines.ts';
import { featureSkip, type StageContext } from '../../stages/stage.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import type { SearchEvidence } from '../../stages/search/tally.ts';
import { planStage, type PlanEvidence, type PlanStageOptions } from '../../stages/selection/plan-stage.ts';
import type { Selection } from './selection.ts';

export interface SelectionOptions
  extends
    Omit<ApiOptions, 'checks'>,
    PlanStageOptions,
    Pick<ConformanceOptions, 'reproducerFile' | 'saveLinked' | 'features'> {
  /** The name under which the selection is listed if it is skipped. */
  readonly name: string;
  /** The folder in the results folder for the reports of the test cases. By default, `conformance`. */
  readonly folder?: string;
}

/** The result of each kind of test that ran. */
export interface SelectionEvidence {
  /** The features of `needs` that the node does not list. */
  missing?: readonly string[];
  api?: StageResult<ApiEvidence>;
  cases?: StageResult<ConformanceEvidence>;
  search?: StageResult<SearchEvidence>;
  /** The run of the last plan. */
  run?: StageResult<PlanEvidence>;
}

export type SelectionResult = StageResult<Readonly<SelectionEvidence>>;

export type SelectionStage = (
  context: StageContext,
  selection: Selection,
  options: SelectionOptions,
) => Promise<SelectionResult>;

/** The returned stage can run many selections, and asks the node for its features only once. */
export function selectionStage(testbed: SimTestbed): SelectionStage {
  let features: readonly Feature[] | undefined;

  async function checkApi(
    context: StageContext,
    api: Selection['api'],
    options: SelectionOptions,
  ): Promise<StageResult<ApiEvidence>> {
    const result = await selectedApiStage(testbed, context, api, options);
    if (!isUnmet(result)) ({ features } = result.evidence);
    return result;
  }

  async function* resultsOf(
    context: StageContext,
    { api, cases, search, plans, needs }: Selection,
    options: SelectionOptions,
    evidence: SelectionEvidence,
  ): AsyncGenerator<StageResult> {
    if (needs.length > 0 && features === undefined)
      yield (evidence.api = await checkApi({ ...context, onProgress: undefined }, [], options));
    const missing = needs.filter((need) => features?.some((feature) => feature === need) !== true);
    if (missing.length > 0) {
      evidence.missing = missing;
      yield skippedStage(options.name, 'feature', featureSkip(testbed.node, withoutFeatures(missing)));
      return;
    }
    if (api.length > 0) yield (evidence.api = await checkApi(context, api, options));
    if (cases.length > 0)
      yield (evidence.cases = await testCases(testbed, context, cases, { features, ...options }));
    if (search !== undefined) yield (evidence.search = await searchStage(testbed, context, search, options));
    for (const plan of plans) yield (evidence.run = await planStage(testbed, context, plan, options));
  }

  return async (context, selection, options) => {
    const { isCheckpoint, isEndToEnd } = selection;
    const evidence: SelectionEvidence = {};
    const results: StageResult[] = [];
    for await (const result of resultsOf(
      context,
      withExcusedPauses(selection),
      { ...options, isCheckpoint, isEndToEnd },
      evidence,
    )) {
      results.push(result);
      if (isUnmet(result)) break;
    }
    const checks = results.flatMap((result) => result.checks);
    return { summary: '', ...results.at(-1), checks, untested: untestedOf(results), evidence };
  };
}

/** Every run of a rubric or the tutorial passes here. */
function withExcusedPauses({ search, plans, ...rest }: Selection): Selection {
  return {
    ...rest,
    search: search && { ...search, shape: excusingPauses(search.shape ?? {}) },
    plans: plans.map(({ plan, realPlan, ...selected }) => ({
      ...selected,
      plan: excusingPauses(plan),
      ...(realPlan && { realPlan: excusingPauses(realPlan) }),
    })),
  };
}

function testCases(
  testbed: SimTestbed,
  context: StageContext,
  cases: Selection['cases'],
  { folder = 'conformance', ...rest }: SelectionOptions,
): Promise<StageResult<ConformanceEvidence>> {
  return conformanceStage(testbed, context, { ...rest, cases, folder: `${context.out}/${folder}` });
}
