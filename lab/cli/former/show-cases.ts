/** Runs the stages of the aliases `rules` and `sim --rules`, and shows the results in their released formats. */
import { describeNode } from '../../cluster/node-spec.ts';
import {
  countResults,
  renderCaseLine,
  renderSuiteResult,
  suiteToJson,
} from '../../conformance/report/render-results.ts';
import { writeSuiteReports } from '../../conformance/report/write-suite-reports.ts';
import { failsAsExpected } from '../../conformance/runner/expected-results.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import { comparisonLines } from '../../results/report/comparison.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { conformanceStage, type ConformanceOptions } from '../../conformance/stages/conformance-stage.ts';
import { asRequired, exitCodeOf, outcomeOf } from '../../stages/result.ts';
import { requireFakePeers } from '../../conformance/stages/run-cases.ts';
import { verdictOf } from '../../stages/run-stages.ts';
import { casesFormat } from '../../stages/stage-junit.ts';
import { writeCiReports } from '../../stages/stage-reports.ts';
import type { StageContext } from '../../stages/stage.ts';
import type { SimTestbed } from '../../sim/stages/sim-testbed.ts';
import { updateIfRequested } from '../expected-failures.ts';
import { logLine, printLine } from '../log-line.ts';
import { printCase, printFailure, testedLine, type CaseOptions } from '../print-failure.ts';
import { fuzzSupplement, renderFuzzResult, withFuzzing } from './rules-fuzz/fuzz-reports.ts';
import { fuzzStage, type FuzzRequest } from './rules-fuzz/fuzz-stage.ts';
import { signedRecord } from '../../results/run-store/signed-record.ts';

/** @returns the exit code */
export async function showCases(
  testbed: SimTestbed,
  context: StageContext,
  options: ConformanceOptions & CaseOptions & { readonly fuzz?: FuzzRequest | undefined },
): Promise<number> {
  const { node } = testbed;
  const { expected } = context;
  const cases = await conformanceStage(testbed, context, {
    ...options,
    onResult(result) {
      // The summary lists the skipped test cases, with the reasons.
      if (result.outcome !== 'skipped')
        printCase(renderCaseLine(result, failsAsExpected(expected, result)), options);
    },
  });
  const { run, results, command, report } = cases.evidence;
  requireFakePeers(run);
  const notTestable = run.obstacle instanceof NodeNotTestable ? run.obstacle : undefined;
  const { folder } = options;
  const record = signedRecord(nodeRecord(node), folder);
  const goesOn = outcomeOf(cases) !== 'failed' && notTestable === undefined;
  const fuzz = goesOn ? options.fuzz && (await fuzzStage(testbed, context, folder, options.fuzz)) : undefined;
  const stage = fuzz === undefined ? asRequired(cases) : withFuzzing(cases, fuzz, expected);
  const { comparison } = stage;
  const supplement = fuzz && fuzzSupplement(stage, fuzz);
  if (supplement !== undefined) {
    await writeSuiteReports(folder, { results, record, comparison, supplement });
    await writeCiReports(
      folder,
      describeNode(node.spec),
      verdictOf([{ ...stage, name: 'conformance, search', ms: run.ms }]),
      casesFormat,
    );
  }
  if (options.json === true) {
    if (notTestable !== undefined) logLine(notTestable.message);
    printLine(suiteToJson(results, record, comparison, supplement?.fields).trimEnd());
  } else if (stage.screen !== undefined && (outcomeOf(stage) === 'failed' || notTestable !== undefined)) {
    if (results.length > 0) printCase(countResults(results, comparison), options);
    printFailure(stage.screen);
  } else {
    if (results.length > 0) printLine(`\n${renderSuiteResult(results, command, comparison, report)}`);
    else for (const line of comparisonLines(comparison)) printLine(line);
    if (fuzz !== undefined) printLine(`\n${renderFuzzResult(fuzz)}`);
    printLine(testedLine(node.spec, 'verify'));
    printLine(`Report: ${report}`);
  }
  await updateIfRequested(expected, comparison);
  return exitCodeOf(stage);
}
