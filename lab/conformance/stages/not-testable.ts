/** The results and the screen for a node on which no test case can run. */
import { NodeStartError } from '../../cluster/cluster.ts';
import { guaranteesOfSpec } from '../../cluster/node-spec.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { FailureScreen } from '../../results/report/failure-screen.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { notTestableScreen } from '../report/case-screen.ts';
import type { NodeNotTestable } from '../fixture/node-not-testable.ts';
import { failedCase, inconclusiveCase, type CaseResult } from '../fixture/case-result.ts';

/** The name under which the output of a node that could not be tested is saved. */
export const startOutput = 'start';

/** @param outputPath where the node's output is saved */
export function explainNotTestable(
  node: Pick<BuiltNode, 'spec'>,
  error: NodeNotTestable,
  outputPath: string | undefined,
): FailureScreen {
  const screen = notTestableScreen(error, outputPath);
  return failedToStart(node, error)
    ? { ...screen, verdict: 'fail', headline: `starts: ${error.exit ?? error.reason}` }
    : screen;
}

/**
 * Whether the node itself failed to start, which fails it in every stage. A node that needs its peers to start may
 * stay unready because they are fake.
 */
export function failedToStart(
  { spec }: Pick<BuiltNode, 'spec'>,
  { cause, wasOverloaded }: NodeNotTestable,
): boolean {
  if (!(cause instanceof NodeStartError)) return false;
  return cause.reason === 'exited' || (!wasOverloaded && guaranteesOfSpec(spec).startsAlone);
}

/** Returns the result of a test case that did not run, because the node could not be tested. */
export function resultNotRun<Rule extends CheckName>(
  testCase: TestCase<Rule>,
  { why: seen, wasOverloaded, output }: NodeNotTestable,
  isFailure: boolean,
): CaseResult<Rule> {
  if (!isFailure) return inconclusiveCase(testCase, 'n1 runs', seen, wasOverloaded);
  const failure = failedCase(testCase, {
    concern: 'safety',
    rule: testCase.rule,
    expected: 'n1 to start',
    seen,
    isCrash: true,
    isTimingIndependent: true,
    stepsRun: 0,
  });
  return { ...failure, output };
}
