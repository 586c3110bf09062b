/**
 * Runs conformance test cases against a submission, and converts their results to the check results of a
 * grading job.
 */
import { describeSkip } from '../../support/check-outcome.ts';
import { describeInconclusive } from '../../conformance/harness/outcome.ts';
import type { PassedOrSkipped, TestResult } from '../../conformance/runner/test-result.ts';
import { NodeNotTestable } from '../../conformance/runner/node-not-testable.ts';
import { testNode } from '../../conformance/runner/test-node.ts';
import { allCases } from '../../conformance/cases/all-cases.ts';
import type { TestCase } from '../../conformance/harness/test-case.ts';
import { renderNotTestable } from '../../conformance/report/render-results.ts';
import { renderTranscript } from '../../conformance/report/transcript-lines.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import type { Widening } from './calibration.ts';
import type { CheckResult, JobOutcome } from './job.ts';
import { gradedClusterOptions, type NodeUnderTest } from './node-under-test.ts';

/** Runs the conformance test cases listed in `names`. Resolves with undefined if `signal` was aborted. */
export function runConformanceJob(
  node: NodeUnderTest,
  names: readonly string[],
  widening: Pick<Widening, 'factor'>,
  signal: AbortSignal,
): Promise<JobOutcome | undefined> {
  const { readyTimeoutMs } = gradedClusterOptions(widening);
  return checkCases(node, names, (cases) => testNode(node, { cases, signal, readyTimeoutMs }), signal);
}

type TestedNode = Pick<NodeUnderTest, 'labSyncsWrites'>;

/** Like `runConformanceJob`, but `run` runs the test cases. */
export async function checkCases(
  node: TestedNode,
  names: readonly string[],
  run: (cases: readonly TestCase[]) => AsyncIterable<TestResult>,
  signal: AbortSignal,
): Promise<(JobOutcome & { verdict: 'examined' }) | undefined> {
  const chosen = allCases.filter(({ name }) => names.includes(name));
  const checks: CheckResult[] = [];
  try {
    for await (const result of run(chosen)) checks.push(toCheckResult(result, node));
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    const text = renderNotTestable(error);
    const left = chosen.filter(({ name }) => !checks.some(({ check }) => check === name));
    checks.push(...left.map((testCase) => notTried(testCase, causeOf(error, node), text)));
  }
  // Sort the results into the order of the test suite, which tests basic behaviour first. The first failure
  // shown is then the likely cause of the others.
  const position = ({ check }: CheckResult): number => chosen.findIndex(({ name }) => name === check);
  checks.sort((a, b) => position(a) - position(b));
  return signal.aborted ? undefined : { verdict: 'examined', checks, features: [] };
}

function toCheckResult(result: TestResult, node: TestedNode): CheckResult {
  const { testCase, outcome } = result;
  switch (outcome) {
    case 'passed':
    case 'skipped':
      return withoutViolation(testCase, result);
    case 'failed': {
      const { rule, expected, seen, transcript, ownResult } = result;
      // The node violated a different Raft rule than the one that this test case is about. Another rubric
      // item grades that rule, so no points are lost here.
      if (ownResult !== undefined) return withoutViolation(testCase, ownResult, seen);
      // An advisory test case checks recommended behaviour. Failing it costs no points here, because
      // `doesHarm` found that a cluster of such nodes would still be safe.
      if (testCase.isAdvice === true)
        return { ...aboutOf(testCase), outcome: 'pass', text: seen, examined: { hints: 1 } };
      const lines = [
        describeRule(rule),
        `expected  ${expected}`,
        `seen      ${seen}`,
        ...renderTranscript(transcript),
      ];
      return { ...aboutOf(testCase), section: rule, outcome: 'fail', seen, text: lines.join('\n') };
    }
    case 'inconclusive':
      return notTried(testCase, causeOf(result, node), `Inconclusive: ${describeInconclusive(result)}`);
  }
}

function withoutViolation(testCase: TestCase, result: PassedOrSkipped, text = ''): CheckResult {
  if (result.outcome === 'passed')
    return { ...aboutOf(testCase), outcome: 'pass', text, examined: result.examined };
  const { skipped, skipCause } = result;
  if (skipCause === 'node') return notTried(testCase, 'feature', `Skipped: ${skipped.reason}`);
  const lacks = skipCause === 'disk-faults' ? { lacks: skipCause } : {};
  return { ...notTried(testCase, skipCause, describeSkip(skipped)), skipped: { ...skipped, ...lacks } };
}

/**
 * Blames the lab for an inconclusive test if the machine was overloaded, so that the student loses no points.
 * For a student's raft.go the cause is `unexplained`, because the lab's translation of the messages may be at
 * fault. The item's plan then decides (`testFor`).
 */
function causeOf({ wasOverloaded }: { readonly wasOverloaded: boolean }, node: TestedNode): string {
  if (wasOverloaded) return 'lab';
  return node.labSyncsWrites === true ? 'unexplained' : 'earlier-failure';
}

function notTried(testCase: TestCase, cause: string, text: string): CheckResult {
  return { ...aboutOf(testCase), outcome: 'not-tried', cause, text };
}

function aboutOf({ name, rule, says }: TestCase): Pick<CheckResult, 'check' | 'section' | 'says'> {
  return { check: name, section: rule, says };
}
