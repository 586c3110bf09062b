/** A checkpoint also requires what is otherwise only advice, and stops at a test case that proves nothing. */
import { withCaseOutput } from '../conformance/report/case-output.ts';
import { failureHeadline, stuckHeadline } from '../conformance/report/describe-failure.ts';
import { evidenceOf } from '../conformance/report/failure-evidence.ts';
import {
  isDeviation,
  isUnmetCase,
  type TestResult,
  type UnmetResult,
} from '../conformance/runner/test-result.ts';
import type { FailureScreen, Row } from '../results/report/failure-screen.ts';
import type { ConformanceEvidence } from './conformance-stage.ts';
import { outcomeOf, type CheckResult, type StageResult } from './result.ts';

/**
 * @param stage the result of the test cases up to and including `first`
 * @param outputPath where the node's output in a test case is saved
 */
export function withUnmetCase(
  stage: StageResult<ConformanceEvidence>,
  first: TestResult | undefined,
  outputPath?: (name: string) => string,
): StageResult<ConformanceEvidence> {
  if (!isUnmetCase(first) || outcomeOf(stage) === 'failed') return stage;
  const { name } = first.testCase;
  const screen = unmetScreen(first, stage.evidence.report);
  const explained = { ...stage, screen: withCaseOutput(screen, first, outputPath?.(name)) };
  if (first.outcome === 'inconclusive') return explained;
  const open: CheckResult = { name, outcome: 'inconclusive', cause: 'node', reason: screen.headline };
  return { ...explained, checks: stage.checks.map((check) => (check.name === name ? open : check)) };
}

/** Explains a test case that did not hold, although the node violated no rule. */
function unmetScreen(result: UnmetResult, report: string | undefined): FailureScreen {
  const { name, says, source } = result.testCase;
  const facts: Row[] = [['test', `${name}: ${says.replace(/\.$/, '')} (${source}).`]];
  const screen = {
    verdict: 'unfinished',
    ...evidenceOf(result),
    facts,
    report,
    links: [],
  } as const;
  if (isDeviation(result))
    return {
      ...screen,
      headline: failureHeadline(result),
      location: result.location,
      notes: [['note', 'This is no safety violation, but the step requires it.']],
    };
  return {
    ...screen,
    headline: stuckHeadline(result),
    notes: result.wasOverloaded
      ? [['note', 'The machine was busy. If you have implemented this, try again.']]
      : [],
  };
}
