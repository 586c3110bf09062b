import type { CheckName } from '../harness/outcome.ts';
import type { Supply } from '../harness/profile.ts';
import { testCaseOf } from '../reproducer/replay.ts';
import { failIfRequired } from '../runner/run-case.ts';
import type { TestRunner } from '../runner/test-runner.ts';
import { stepsCase, supplyFor } from '../steps/steps-case.ts';
import type { Scenario } from '../steps/steps.ts';
import type { SearchOptions } from './search.ts';
import { throttled } from './throttle.ts';

/**
 * The maximum number of writes per key that are recorded when the node is probed. Recording more would slow
 * down the search for little gain.
 */
const pairsMax = 40;

/**
 * Returns upper bounds on the writes and client requests that are large enough for every scenario. With
 * shared bounds, the node has to be probed only once.
 */
export function commonSupply(scenarios: readonly Scenario[]): Supply {
  const supplies = scenarios.map(({ steps }) => supplyFor(steps));
  return {
    pairs: Math.min(pairsMax, Math.max(0, ...supplies.map(({ pairs }) => pairs))),
    requests: Math.max(0, ...supplies.map(({ requests }) => requests)),
  };
}

/** Returns the options that make a search run its scenarios on `runner`. */
export function replayWith(
  runner: TestRunner,
  violations: readonly CheckName[],
  supply: Supply,
  concurrency: number,
): Omit<SearchOptions, 'stop'> {
  const attempt: SearchOptions['replay'] = async (scenario, signal, purpose) => {
    // Run each scenario only once: the search confirms its final result, and `throttled` repeats a replay
    // that overload made inconclusive.
    const once = { signal, confirms: false, isProvisional: true };
    // If the search is looking for a crash, `otherChecks` makes the runner report one as a crash, instead of
    // under the test case's own rule.
    if (scenario.steps[0]?.do === 'question')
      return failIfRequired(await runner.run({ ...testCaseOf(scenario), otherChecks: violations }, once));
    // A confirming replay runs exactly what `raft-lab replay` will run, even though that means probing the
    // node again.
    return runner.run(purpose === 'confirm' ? testCaseOf(scenario) : stepsCase(scenario, supply), once);
  };
  return { replay: throttled(attempt, concurrency), violations, concurrency };
}
