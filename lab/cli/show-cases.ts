/** Runs the stage `conformance` for `rules` and `sim --rules`, and shows its results. */
import type { BuiltNode } from '../cluster/choose-cluster.ts';
import {
  countResults,
  renderCaseLine,
  renderFuzzResult,
  renderSuiteResult,
  suiteToJson,
} from '../conformance/report/render-results.ts';
import { failsAsExpected } from '../conformance/runner/expected-results.ts';
import { NodeNotTestable } from '../conformance/runner/node-not-testable.ts';
import { comparisonLines } from '../results/report/comparison.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { conformanceStage, type ConformanceOptions } from '../stages/conformance-stage.ts';
import { asRequired, exitCodeOf, outcomeOf } from '../stages/result.ts';
import { requireFakePeers } from '../stages/run-cases.ts';
import type { StageContext } from '../stages/stage.ts';
import { updateIfRequested } from './expected-failures.ts';
import { logLine, printLine } from './log-line.ts';
import { printCase, printFailure, testedLine, type CaseOptions } from './print-failure.ts';

/** @returns the exit code */
export async function showCases(
  node: BuiltNode,
  context: StageContext,
  options: ConformanceOptions & CaseOptions,
): Promise<number> {
  const { expected } = context;
  const stage = await conformanceStage(node, context, {
    ...options,
    onResult(result) {
      // The summary lists the skipped test cases, with the reasons.
      if (result.outcome !== 'skipped')
        printCase(renderCaseLine(result, failsAsExpected(expected, result)), options);
    },
  });
  const { run, results, command, report, fuzz, comparison } = stage.evidence;
  requireFakePeers(run);
  const notTestable = run.obstacle instanceof NodeNotTestable ? run.obstacle : undefined;
  if (options.json === true) {
    if (notTestable !== undefined) logLine(notTestable.message);
    printLine(suiteToJson(results, fuzz, nodeRecord(node), comparison).trimEnd());
  } else if (stage.screen !== undefined && (outcomeOf(stage) === 'failed' || notTestable !== undefined)) {
    if (results.length > 0) printCase(countResults(results, comparison), options);
    printFailure(stage.screen);
  } else {
    if (results.length > 0) printLine(`\n${renderSuiteResult(results, command, comparison, report)}`);
    else for (const line of comparisonLines(comparison)) printLine(line);
    if (fuzz !== undefined) printLine(`\n${renderFuzzResult(fuzz)}`);
    printLine(testedLine(node.spec, 'rules'));
    printLine(`Report: ${report}`);
  }
  await updateIfRequested(expected, comparison);
  // Fuzzing that passed does not make up for test cases that were all skipped.
  const cases = asRequired({ checks: stage.checks.slice(0, results.length) });
  return exitCodeOf({ checks: [...cases.checks, ...stage.checks.slice(results.length)] });
}
