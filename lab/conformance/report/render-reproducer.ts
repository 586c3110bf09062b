/** Renders a reproducer and the result of its replay for the terminal. */
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { describeExamined } from '../../support/check-outcome.ts';
import { replayCommand } from '../../support/lab-command.ts';
import type { CheckName } from '../harness/outcome.ts';
import { failureHeadline, isDeviation, type TestResult } from '../runner/test-result.ts';
import type { ReproducerScript } from '../steps/steps.ts';
import { withCaseOutput } from './case-output.ts';
import { foundBy, ruleRows } from './describe-failure.ts';
import { describeSteps } from './describe-steps.ts';
import { evidenceOf } from './failure-evidence.ts';
import { renderSkip } from './render-results.ts';

const msPerSecond = 1_000;

export function renderSteps({ steps }: Pick<ReproducerScript, 'steps'>): string {
  return describeSteps(steps)
    .map((line, at) => `${String(at + 1).padStart(3)}. ${line}`)
    .join('\n');
}

/**
 * Describes a replay that failed. Returns undefined for any other outcome.
 * @param file the path of the reproducer
 * @param outputPath the file to which `saveOutput` wrote the node's output
 */
export function replayFailure(
  { steps }: Pick<ReproducerScript, 'steps'>,
  result: TestResult<CheckName>,
  file?: string,
  outputPath?: string,
): FailureScreen | undefined {
  if (!isDeviation(result)) return undefined;
  const { crash, transcript } = result;
  const sentences = describeSteps(steps);
  const isTestCase = steps.length === 1 && steps[0]?.do === 'question';
  const screen: FailureScreen = {
    headline: failureHeadline(result),
    ...evidenceOf({ crash, steps: isTestCase ? undefined : sentences, transcript }),
    facts: [...ruleRows(result), ...(isTestCase ? [foundBy(result.testCase)] : [])],
    replay: file && replayCommand(file),
    links: [],
  };
  return withCaseOutput(screen, result, outputPath);
}

/** Formats the outcome of a replay in a few words. `replayFailure` has the evidence of a failure. */
export function renderReplay(result: TestResult<CheckName>, ms: number, isExpected = false): string {
  const duration = `(${(ms / msPerSecond).toFixed(1)} s)`;
  switch (result.outcome) {
    case 'passed':
      return `ok    no violation ${duration}\n      examined ${describeExamined(result.examined)}`;
    case 'failed':
      return `${isExpected ? 'xfail' : 'FAIL '} ${result.seen} ${duration}`;
    case 'advice':
      return `advice ${result.seen} ${duration}`;
    case 'skipped':
      return renderSkip(
        `no violation was found, but part of the reproducer could not run ${duration}`,
        result,
      );
    case 'inconclusive':
      return `?     ${result.reason} ${duration}`;
  }
}
