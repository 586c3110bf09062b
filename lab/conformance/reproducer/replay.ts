/** Replays a reproducer against a real node. */
import { usage } from '../../support/lab-error.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { NodeLauncher, type SingleNode } from '../runner/node-launcher.ts';
import type { TestResult } from '../runner/test-result.ts';
import { TestRunner, type TestTarget } from '../runner/test-runner.ts';
import { stepsCase } from '../steps/steps-case.ts';
import { missingFeature, type Scenario } from '../steps/steps.ts';
import { caseNamed } from './replay-case.ts';

interface ReplayOptions {
  /**
   * How many copies of the steps run in parallel. A handwritten test case is confirmed by the runner instead.
   */
  readonly times?: number;
  readonly signal?: AbortSignal | undefined;
}

/** Enough runs to hit most bugs that depend on timing. */
export const timesUsual = 5;

/** Returns the test case that a reproducer stands for: the handwritten one that it names, or its steps. */
export function testCaseOf(scenario: Scenario): TestCase<CheckName> {
  const [first] = scenario.steps;
  return first?.do === 'question' ? caseNamed(first.name) : stepsCase(scenario);
}

/** Like `replayOn`, for a node in a process or a container. */
export async function replayReproducer(
  scenario: Scenario,
  node: SingleNode,
  options: ReplayOptions = {},
): Promise<TestResult<CheckName>> {
  await using launcher = await NodeLauncher.prepare(node);
  return await replayOn(launcher, scenario, options);
}

/**
 * Returns the worst result of all runs. The first failure aborts the other runs.
 * @throws NodeNotTestable if the node does not lead and commit among correct peers
 * @throws LabError `usage` if the reproducer needs a feature that the node does not have
 */
export async function replayOn(
  target: TestTarget,
  scenario: Scenario,
  { times = timesUsual, signal }: ReplayOptions = {},
): Promise<TestResult<CheckName>> {
  const testCase = testCaseOf(scenario);
  const isHandwritten = scenario.steps[0]?.do === 'question';
  await using runner = new TestRunner(target);
  const failed = new AbortController();
  const stop = AbortSignal.any([failed.signal, ...(signal === undefined ? [] : [signal])]);
  const results = await Promise.all(
    Array.from({ length: isHandwritten ? 1 : times }, async () => {
      const result = await runner.run(testCase, { signal: stop, confirms: isHandwritten });
      if (result.outcome === 'failed') failed.abort();
      return result;
    }),
  );
  const worst =
    results.find(({ outcome }) => outcome === 'failed') ??
    results.find(({ outcome }) => outcome !== 'passed') ??
    results[0];
  if (worst === undefined) throw new RangeError('a reproducer must be replayed at least once');
  if (worst.outcome !== 'skipped' || worst.skipCause !== 'node') return worst;
  const { features } = await runner.profileFor(testCase);
  const index = scenario.steps.findIndex((step) => missingFeature(step, features) !== undefined);
  const what =
    index < 0 ? `the test case "${testCase.name}"` : `step ${index + 1} ("${scenario.steps[index]?.do}")`;
  throw usage(`${what} does not apply to this node: ${worst.skipped.reason}.`);
}
