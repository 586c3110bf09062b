/** Replays a reproducer against a real node. */
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { usage } from '../../support/lab-error.ts';
import { isNewFailure, type Named } from '../../stages/checks/check-kind.ts';
import { runChecks } from '../../stages/checks/run-checks.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestCase } from '../harness/test-case.ts';
import { caseKind } from '../fixture/expected-results.ts';
import { NodeLauncher } from '../fixture/node-launcher.ts';
import { runPastStalls } from '../fixture/run-case.ts';
import { interruptedCase, isDeviation, type CaseResult } from '../fixture/case-result.ts';
import { CaseFixture, type CaseTarget } from '../fixture/case-fixture.ts';
import { stepsCase } from '../steps/steps-case.ts';
import { crashPointOf, isHandwritten, missingFeature, type ReproducerScript } from '../steps/steps.ts';
import { caseNamed } from './replay-case.ts';
import { defaultReplays } from '../../stages/saved-failures.ts';

interface ReplayOptions {
  /**
   * How many times the steps are replayed, in parallel. Ignored if the reproducer names a handwritten test
   * case, because the fixture itself repeats such a test case to confirm a failure.
   */
  readonly times?: number;
  readonly signal?: AbortSignal | undefined;
  /** The failures that the user has accepted. They do not abort the other replays. */
  readonly expected?: ExpectedFailures | undefined;
}

/**
 * Returns the test case to run for a reproducer. If the reproducer names a handwritten test case, returns
 * that test case. Any other reproducer lists steps, from which a new test case is built.
 */
export function testCaseOf(scenario: ReproducerScript): TestCase<CheckName> {
  const [first] = scenario.steps;
  return first?.do === 'question' ? caseNamed(first.name) : stepsCase(scenario);
}

/**
 * Replays a reproducer against a node in a process or a container. See `replayOn` for the result and the
 * errors.
 */
export async function replayReproducer(
  scenario: ReproducerScript,
  node: BuiltNode,
  options: ReplayOptions = {},
): Promise<CaseResult<CheckName>> {
  await using launcher = await NodeLauncher.prepare(node);
  return await replayOn(launcher, scenario, options);
}

/**
 * Replays a scenario several times in parallel, and returns the worst result. The first failure aborts the
 * other replays.
 * @throws NodeNotTestable if the node cannot be elected and commit a write even though all peers cooperate
 * @throws LabError `usage` if the reproducer needs a feature that the node does not have
 */
export async function replayOn(
  target: CaseTarget,
  scenario: ReproducerScript,
  { times = defaultReplays, signal, expected }: ReplayOptions = {},
): Promise<CaseResult<CheckName>> {
  const testCase = testCaseOf(scenario);
  await using fixture = new CaseFixture(target);
  const options = { expected, confirms: isHandwritten(scenario), crashPoint: crashPointOf(scenario) };
  const copies = Array.from({ length: isHandwritten(scenario) ? 1 : times }, () => ({ name: testCase.name }));
  const results = await runChecks<Named, CaseResult<CheckName>>(
    caseKind,
    copies,
    (_, stop) => [
      {
        checks: copies,
        lanes: copies.length,
        run: () => runPastStalls(() => fixture.run(testCase, { ...options, signal: stop })),
      },
    ],
    { signal, expected, stopsAtFailure: true },
  );
  const worst =
    results.find((result) => isNewFailure(caseKind, expected, result)) ??
    results.find(isDeviation) ??
    results.find(({ outcome }) => outcome !== 'passed') ??
    results[0] ??
    interruptedCase(testCase);
  if (worst.outcome !== 'skipped' || worst.cause !== 'feature') return worst;
  const { features } = await fixture.profileFor(testCase);
  const index = scenario.steps.findIndex((step) => missingFeature(step, features) !== undefined);
  const what =
    index < 0 ? `the test case "${testCase.name}"` : `step ${index + 1} ("${scenario.steps[index]?.do}")`;
  throw usage(`${what} does not apply to this node: ${worst.reason}.`);
}
