/** Renders a reproducer and the result of its replay for the terminal, and as JUnit XML. */
import { describeExamined, describeSkip } from '../../support/check-outcome.ts';
import { junitXml, type JunitCase } from '../../results/report/junit-xml.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { withCaseOutput } from './case-output.ts';
import { evidenceOf } from './failure-evidence.ts';
import { renderSkip } from './render-results.ts';
import { renderTranscript } from './transcript-lines.ts';
import { failureHeadline, ruleRow, titleOf } from './describe-failure.ts';
import type { Scenario } from '../steps/steps.ts';
import { describeInconclusive, type CheckName } from '../harness/outcome.ts';
import type { TestResult } from '../runner/test-result.ts';
import { describeSteps } from './describe-steps.ts';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { comparisonLines, expectedJunitCase } from '../../results/report/comparison.ts';
import { expectedIn } from '../runner/expected-results.ts';

const msPerSecond = 1_000;

export function renderSteps({ steps }: Pick<Scenario, 'steps'>): string {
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
  { steps }: Pick<Scenario, 'steps'>,
  result: TestResult<CheckName>,
  file?: string,
  outputPath?: string,
): FailureScreen | undefined {
  if (result.outcome !== 'failed') return undefined;
  const { expected, crash, transcript } = result;
  const sentences = describeSteps(steps);
  const isTestCase = steps.length === 1 && steps[0]?.do === 'question';
  const screen: FailureScreen = {
    headline: failureHeadline(result),
    ...evidenceOf({ crash, steps: isTestCase ? undefined : sentences, transcript }),
    facts: [
      ['expected', expected],
      ruleRow(titleOf(result)),
      ['test', isTestCase ? sentences.join(' ') : ''],
    ],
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
    case 'skipped':
      return renderSkip(
        `no violation was found, but part of the reproducer could not run ${duration}`,
        result.skipped,
      );
    case 'inconclusive':
      return `?     ${describeInconclusive(result)} ${duration}`;
  }
}

export interface ReplayedFile {
  readonly file: string;
  readonly result: TestResult<CheckName>;
  readonly ms: number;
}

export function replaysToJunit(replays: readonly ReplayedFile[], comparison?: Comparison): string {
  const ms = replays.reduce((sum, replay) => sum + replay.ms, 0);
  const cases = replays.map(({ file: name, result }): JunitCase => {
    if (result.outcome === 'passed') return { name, outcome: 'passed' };
    if (result.outcome === 'skipped')
      return { name, outcome: 'skipped', message: describeSkip(result.skipped) };
    if (result.outcome === 'inconclusive')
      return { name, outcome: 'error', type: 'undecided', message: describeInconclusive(result) };
    const expected = expectedIn(comparison, result);
    if (expected !== undefined) return expectedJunitCase(name, expected);
    const text = [...(result.crash?.calls ?? []), ...renderTranscript(result.transcript)].join('\n');
    return { name, outcome: 'failure', type: result.rule, message: result.seen, text };
  });
  return junitXml('raft-lab again', ms, [
    { name: 'raft-lab again', ms, cases, output: comparisonLines(comparison) },
  ]);
}
