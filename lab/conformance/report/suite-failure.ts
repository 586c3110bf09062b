/** Describes failed conformance tests for the terminal. */
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import { comparisonRows } from '../../results/report/comparison.ts';
import { linesWithoutException } from '../../results/report/crash-lines.ts';
import {
  countBySection,
  listedFinding,
  untestedRow,
  type FailureScreen,
  type Row,
} from '../../results/report/failure-screen.ts';
import { newFindings } from '../runner/expected-results.ts';
import type { CaseGroup } from '../runner/findings.ts';
import type { NodeNotTestable } from '../runner/node-not-testable.ts';
import { skippedCases } from '../runner/skipped-cases.ts';
import type { TestResult } from '../runner/test-result.ts';
import { outputBeside, withCaseOutput } from './case-output.ts';
import { describeFinding, foundBy, provenRuleRows, ruleRows } from './describe-failure.ts';
import { evidenceOf } from './failure-evidence.ts';
import { groupBySection } from './sections.ts';

export interface SuiteOutcome {
  readonly results: readonly TestResult[];
  /** The command that reruns the tests on the same node, such as "raft-lab verify --cmd './my-node'". */
  readonly command: string;
  /** The path of `rules.html`, if `writeSuiteReports` wrote it. The node's output is saved next to it. */
  readonly report?: string | undefined;
  readonly comparison?: Comparison | undefined;
  /** The commands that replay saved reproducers, by the name of the test case. */
  readonly replays?: ReadonlyMap<string, string> | undefined;
}

/** Explains the worst finding, and lists the others. Returns undefined if there is no new failure. */
export function suiteFailure(outcome: SuiteOutcome): FailureScreen | undefined {
  const { results, comparison } = outcome;
  const [worst, ...rest] = newFindings(results, comparison);
  if (worst === undefined) return undefined;
  const bugs = rest.map((finding) => {
    const { testCase, location } = finding.evidence;
    return listedFinding(testCase.name, { ...finding, location }, findingScreen(finding, outcome));
  });
  return { ...findingScreen(worst, outcome), bugs };
}

function replayOf(name: string, { command, replays }: SuiteOutcome): string {
  return replays?.get(name) ?? `${command} --only ${name}`;
}

export function findingScreen(finding: CaseGroup, outcome: SuiteOutcome): FailureScreen {
  const failure = describeFinding(finding, 2);
  const { results, report, comparison } = outcome;
  const { name, headline, rows } = failure;
  const labelled = (...labels: string[]): Row[] =>
    labels.flatMap((wanted) => rows.filter(([label]) => label === wanted));
  const advice = results.filter((result) => result.outcome === 'advice');
  const screen: FailureScreen = {
    headline,
    ...evidenceOf(failure),
    facts: [...ruleRows(finding.evidence), foundBy(finding.evidence.testCase), ...labelled('severity')],
    counts: countRows(results),
    notes: [
      ...labelled('also'),
      ...comparisonRows(comparison),
      ...advice.map(({ testCase }): Row => ['advice', `${testCase.name}: ${testCase.says}`]),
      ...labelled('similar'),
    ],
    replay: replayOf(name, outcome),
    report,
    links: [],
  };
  return withCaseOutput(screen, failure, outputBeside(report, name));
}

function countRows(results: readonly TestResult[]): Row[] {
  const inconclusive = results.filter((result) => result.outcome === 'inconclusive');
  // `skippedCases` ends with the test cases that this machine cannot run, which the user must not overlook.
  const skipped = skippedCases(results)
    .toReversed()
    .flatMap(({ names, skipped: { reason } }) => names.map((name) => ({ name, reason })));
  return [
    ['passed', countPassed(results), 'detail'],
    untestedRow('inconclusive', inconclusive),
    untestedRow('skipped', skipped),
  ];
}

export function countPassed(results: readonly TestResult[]): string {
  return countBySection(
    groupBySection(results.filter(({ outcome }) => outcome !== 'skipped')).map(({ name, results: own }) => ({
      name,
      passed: own.filter(({ outcome }) => outcome === 'passed').length,
      total: own.length,
    })),
  );
}

/**
 * Explains why no test case can run against the node.
 * @param outputPath the file to which `saveOutput` wrote the node's output
 */
export function notTestableScreen(error: NodeNotTestable, outputPath?: string): FailureScreen {
  const { reason, cause, transcript } = error;
  const screen: FailureScreen = {
    verdict: 'undecided',
    headline: `The node cannot be tested: ${reason}`,
    ...evidenceOf({ transcript }),
    facts: provenRuleRows(error.provenRule),
    ...(cause instanceof NodeStartError && { output: linesWithoutException(cause.output) }),
    links: [],
  };
  return withCaseOutput(screen, error, outputPath);
}
