/** Runs a selection on a built node. */
import { join } from 'node:path';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { Feature } from '../../formats/history/features.ts';
import { apiStage, type ApiOptions } from '../api-stage.ts';
import { conformanceStage, type ConformanceEvidence } from '../conformance-stage.ts';
import type { StageResult } from '../result.ts';
import type { StageContext } from '../stage.ts';
import { planStage, type PlanOptions } from './plan-stage.ts';
import { selectionRunner, type SelectionResult } from './run-selection.ts';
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

export type SelectionStage = (
  context: StageContext,
  selection: Selection,
  options: SelectionOptions,
) => Promise<SelectionResult>;

/** The returned stage can run many selections, and asks the node for its features only once. */
export function selectionStage(node: BuiltNode): SelectionStage {
  return selectionRunner<SelectionOptions>(node, {
    api: (context, checks, options) => apiStage(node, context, { ...options, checks }),
    cases: (...args) => testCases(node, ...args),
    plan: (...args) => planStage(node, ...args),
  });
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
