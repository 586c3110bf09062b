/** Runs a selection: its API checks, then its test cases, then its plans, up to the first that do not pass. */
import { join } from 'node:path';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { nodesStart } from '../../conformance/api/checks/start.ts';
import { withoutFeatures } from '../../conformance/harness/outcome.ts';
import type { Feature } from '../../formats/history/features.ts';
import { apiStage, type ApiEvidence, type ApiOptions } from '../api-stage.ts';
import { conformanceStage, type ConformanceEvidence } from '../conformance-stage.ts';
import { outcomeOf, skippedStage, type StageResult } from '../result.ts';
import { featureSkip, type StageContext } from '../stage.ts';
import { planStage, type PlanEvidence, type PlanOptions } from './plan-stage.ts';
import type { Selection } from './selection.ts';

export interface SelectionOptions extends Omit<ApiOptions, 'checks'>, PlanOptions {
  /** The name under which the selection is listed if it is skipped. */
  readonly name: string;
  /** The folder in the store for the reports of the test cases. By default, `conformance`. */
  readonly folder?: string;
  /** Replaces the way in which the test cases are scheduled, for example to share their nodes with another stage. */
  readonly runCases?: (
    context: StageContext,
    cases: Selection['cases'],
    features: readonly Feature[],
  ) => Promise<StageResult<ConformanceEvidence>>;
}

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
export type SelectionStage = (
  context: StageContext,
  selection: Selection,
  options: SelectionOptions,
) => Promise<SelectionResult>;

export function isUnmet(result: Pick<StageResult, 'checks'>): boolean {
  return outcomeOf(result) === 'failed' || outcomeOf(result) === 'inconclusive';
}

/** The returned stage can run many selections, and asks the node for its features only once. */
export function selectionStage(node: BuiltNode): SelectionStage {
  let features: readonly Feature[] | undefined;

  async function checkApi(
    context: StageContext,
    api: Selection['api'],
    options: SelectionOptions,
  ): Promise<StageResult<ApiEvidence>> {
    const result = await apiStage(node, context, { ...options, checks: [...new Set([nodesStart, ...api])] });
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
    options: SelectionOptions,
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
    if (cases.length > 0) evidence.cases = await testCases(node, context, cases, options, features ?? []);
    const fallsBack = plans.some(({ isFallback }) => isFallback) && needsFallback(evidence.cases);
    if (evidence.cases !== undefined && !fallsBack) yield evidence.cases;
    for (const plan of plans.filter(({ isFallback }) => fallsBack || isFallback !== true))
      yield (evidence.run = await planStage(node, context, plan, options));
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

function testCases(
  node: BuiltNode,
  context: StageContext,
  cases: Selection['cases'],
  { name, folder = 'conformance', reproducerFile, runCases }: SelectionOptions,
  features: readonly Feature[],
): Promise<StageResult<ConformanceEvidence>> {
  const options = {
    name,
    cases,
    folder: join(context.out, folder),
    ...(reproducerFile !== undefined && { reproducerFile }),
  };
  return runCases?.(context, cases, features) ?? conformanceStage(node, context, options);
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
