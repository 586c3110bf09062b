/** Runs the test cases of a checkpoint in parallel, and reports them as if they had run in turn. */
import { join } from 'node:path';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { outputFile } from '../conformance/report/case-output.ts';
import { isUnmetCase, type TestResult } from '../conformance/runner/test-result.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { concludeCases, type ConformanceEvidence } from '../stages/conformance-stage.ts';
import type { StageResult } from '../stages/result.ts';
import { runCases } from '../stages/run-cases.ts';
import type { StageContext } from '../stages/stage.ts';
import { withUnmetCase } from '../stages/unmet-case.ts';
import { stepLinks } from './step-links.ts';

export async function checkpointCases(
  node: BuiltNode,
  context: StageContext,
  all: readonly TestCase[],
): Promise<StageResult<ConformanceEvidence>> {
  const results: (TestResult | undefined)[] = all.map(() => undefined);
  const firstOpen = (): TestResult | undefined =>
    results.find((result) => result === undefined || isUnmetCase(result));
  const decided = new AbortController();
  const signal = AbortSignal.any([context.signal, decided.signal]);
  const run = await runCases(node, { ...context, signal, stopsAtFailure: false }, all, (result) => {
    results[all.findIndex(({ name }) => name === result.testCase.name)] = result;
    if (isUnmetCase(firstOpen())) decided.abort();
  });
  const first = firstOpen();
  const cases = first === undefined ? all : all.slice(0, results.indexOf(first) + 1);
  const folder = join(context.out, 'conformance');
  const stage = await concludeCases(
    node,
    context,
    { cases, folder, linkOf: await stepLinks(folder, run.results) },
    run,
  );
  // The remark that --thorough tries more crash points does not apply to a checkpoint.
  const checks = stage.checks.filter(({ name }) => name !== 'crash-points');
  return withUnmetCase({ ...stage, checks }, first, (name) => outputFile(folder, name));
}
