/** Encodes the result of a test case in the format of the journal. */
import type { CheckResult } from '../../../check/check-result.ts';
import { realNode } from '../../../conformance/harness/settings.ts';
import type { TestCase } from '../../../conformance/harness/test-case.ts';
import { outputFile } from '../../../conformance/report/case-output.ts';
import { titleOf } from '../../../conformance/report/describe-failure.ts';
import { renderTranscript } from '../../../conformance/report/transcript-lines.ts';
import { NodeNotTestable } from '../../../conformance/fixture/node-not-testable.ts';
import { failureOfCase } from '../../../conformance/fixture/severity.ts';
import {
  isDeviation,
  isWaivable,
  skippedCase,
  type CaseFailure,
  type CaseResult,
} from '../../../conformance/fixture/case-result.ts';
import type { BuiltNode } from '../../../hosts/choose-cluster.ts';
import { exceptionRows } from '../../../results/report/node-output.ts';
import type { ConformanceEvidence } from '../../../conformance/stages/evidence.ts';
import { describeSkip } from '../../../support/check-outcome.ts';
import { outputLines, type JobCheck } from './job-outcome.ts';
import { storedLocation } from './stored-location.ts';

type TestedNode = Pick<BuiltNode, 'labSyncsWrites'>;

/** The folder of the test cases' reports, in a submission's folder of results. */
export const casesFolder = 'rules';

export function notRun(
  testCase: TestCase,
  node: TestedNode,
  obstacle: NonNullable<ConformanceEvidence['run']['obstacle']>,
): JobCheck {
  if (obstacle instanceof NodeNotTestable)
    return notTried(
      testCase,
      causeOf(obstacle.wasOverloaded, node),
      [obstacle.message, ...renderTranscript(obstacle.evidence)].join('\n'),
    );
  return withoutViolation(testCase, skippedCase(testCase, 'unmapped', obstacle));
}

export function storedCheck(result: CaseResult, node: TestedNode): JobCheck {
  const { testCase } = result;
  if (isDeviation(result) && result.advice !== undefined) {
    if (result.outcome === 'passed')
      return withoutViolation(testCase, result.ownResult ?? result, result.seen);
    return {
      ...notTried(testCase, 'earlier-failure', `${testCase.says} ${result.advice}`),
      ...(isWaivable(result) && { isWaivable: true }),
    };
  }
  switch (result.outcome) {
    case 'passed':
    case 'skipped':
      return withoutViolation(testCase, result);
    case 'failed': {
      const { rule, ownResult } = result;
      const evidence = evidenceOf(result);
      // The node violated a different Raft rule than the one that this test case is about. That fails it in a
      // grade (`checksOfItem`).
      if (ownResult !== undefined) return { ...withoutViolation(testCase, ownResult), ...evidence };
      return { ...aboutOf(testCase), section: rule, outcome: 'fail', ...evidence };
    }
    case 'inconclusive':
      return notTried(testCase, causeOf(result.cause === 'overload', node), `Inconclusive: ${result.reason}`);
  }
}

function evidenceOf(result: CaseFailure): Pick<JobCheck, 'seen' | 'diagnosis' | 'text' | 'output'> {
  const { testCase, rule, expected, seen, evidence, isCrash, isTimeout, location, output } = result;
  const { severity, consequence } = failureOfCase(
    result,
    result.isCourseCode === true ? 'course' : 'general',
  );
  const exception = exceptionRows({ logs: new Map([[realNode, output ?? '']]) });
  return {
    seen,
    diagnosis: {
      rule,
      ...(result.provenRule !== rule && { provesInstead: result.provenRule ?? null }),
      expected,
      severity,
      consequence,
      ...(isTimeout && { symptom: 'timeout' }),
      ...(isCrash && { symptom: 'crash' }),
      ...storedLocation(location),
    },
    text: [titleOf(result), ...renderTranscript(evidence[0])].join('\n'),
    output: output === undefined ? [] : outputLines(exception, outputFile(casesFolder, testCase.name)),
  };
}

function withoutViolation(
  testCase: TestCase,
  result: CheckResult<'passed' | 'skipped'>,
  text = '',
): JobCheck {
  if (result.outcome === 'passed') return { ...aboutOf(testCase), outcome: 'pass', text };
  const { reason, remedy, cause } = result;
  if (cause === 'feature') return { ...notTried(testCase, cause, `Skipped: ${reason}`), reason };
  const skipped = { reason, remedy, ...(cause === 'disk-faults' && { lacks: cause }) };
  return { ...notTried(testCase, cause, describeSkip(result)), skipped };
}

/**
 * Blames the lab for an inconclusive test if the machine was overloaded, so that the student loses no points.
 * For a student's raft.go the cause is `unexplained`, because the lab's translation of the messages may be at
 * fault. The item's plan then decides (`testFor`).
 */
function causeOf(wasOverloaded: boolean, node: TestedNode): string {
  if (wasOverloaded) return 'lab';
  return node.labSyncsWrites === true ? 'unexplained' : 'earlier-failure';
}

function notTried(testCase: TestCase, cause: string, text: string): JobCheck {
  return { ...aboutOf(testCase), outcome: 'not-tried', cause, text };
}

function aboutOf({ name, rule, says }: TestCase): Pick<JobCheck, 'check' | 'section' | 'says'> {
  return { check: name, section: rule, says };
}
