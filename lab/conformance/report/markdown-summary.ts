/** Renders `summary.md`, a short report of the conformance tests for the job summary of a CI system. */
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { comparisonMarkdown } from '../../results/report/comparison.ts';
import { codeBlock, markdownDocument, markdownText, numberedList } from '../../results/report/markdown.ts';
import { describeSkip } from '../../support/check-outcome.ts';
import { describeInconclusive } from '../harness/outcome.ts';
import { newFindings } from '../runner/expected-results.ts';
import { exitCodeOf, type FuzzSummary } from '../runner/suite-result.ts';
import type { TestResult } from '../runner/test-result.ts';
import {
  describeFinding,
  describeFuzzFailure,
  listNames,
  locationRows,
  type FailureDescription,
} from './describe-failure.ts';
import { countResults } from './render-results.ts';
import { renderTranscript } from './transcript-lines.ts';
import { suiteHeadline, suiteSkips } from './suite-headline.ts';

const verdicts = ['PASS', 'FAIL', 'FAIL', 'UNDECIDED', 'ERROR'] as const;

/** @param command the command that reruns the tests on the same node */
export function suiteToMarkdown(
  results: readonly TestResult[],
  command: string,
  fuzz?: FuzzSummary,
  comparison?: Comparison,
): string {
  const verdict = verdicts[comparison?.exitCode ?? exitCodeOf(results, fuzz)];
  const inconclusive = results.filter((result) => result.outcome === 'inconclusive');
  const remarks = [
    ...[...Map.groupBy(inconclusive, describeInconclusive)].map(
      ([why, group]) => `inconclusive ${listNames(group.map(({ testCase }) => testCase.name))}: ${why}`,
    ),
    ...suiteSkips(results, fuzz).map(
      ({ names, skipped }) => `skipped ${listNames(names)}: ${describeSkip(skipped)}`,
    ),
  ];
  return markdownDocument([
    `## ${verdict}: ${suiteHeadline(results, fuzz, comparison)}`,
    results.length === 0 ? '' : `Test cases: ${countResults(results, comparison)}.`,
    fuzz === undefined ? '' : `Fuzzing: ${fuzz.passed} passed, ${fuzz.inconclusive.length} inconclusive.`,
    ...newFindings(results, comparison)
      .map((finding) => describeFinding(finding))
      .flatMap((failure) => failureBlocks(failure, `${command} --only ${failure.name}`)),
    ...(fuzz?.failure === undefined
      ? []
      : failureBlocks(
          describeFuzzFailure(fuzz.failure),
          fuzz.failure.screen.replay ?? `${command} --fuzz 1m --seed ${fuzz.failure.seed}`,
        )),
    ...comparisonMarkdown(comparison),
    ...(remarks.length === 0
      ? []
      : ['### Not checked', remarks.map((remark) => `- ${markdownText(remark)}`).join('\n')]),
  ]);
}

function failureBlocks(
  { title, rows, location, steps, crash, transcript }: FailureDescription,
  command: string,
): string[] {
  return [
    `### ${markdownText(title)}`,
    [...rows, ...locationRows({ location })]
      .map(([label, text]) => `- **${label}**: ${markdownText(text)}`)
      .join('\n'),
    ...(steps === undefined ? [] : ['Steps:', numberedList(steps)]),
    ...(crash === undefined ? [] : ['File operations:', codeBlock(crash.calls.join('\n'))]),
    numberedList(renderTranscript(transcript)),
    'To run it again:',
    codeBlock(command),
  ];
}
