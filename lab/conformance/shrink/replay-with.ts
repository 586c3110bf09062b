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
 * Before replaying, the lab sends writes to the node and records the resulting log entries, for fake leaders
 * to reuse. At most this many writes are recorded per key, because more would slow down the search.
 */
const pairsMax = 40;

/**
 * Returns one upper bound on writes, and one on client requests, for all the scenarios together. The lab
 * probes the node once for each distinct pair of bounds, so shared bounds need only one probe.
 */
export function commonSupply(scenarios: readonly Scenario[]): Supply {
  const supplies = scenarios.map(({ steps }) => supplyFor(steps));
  return {
    pairs: Math.min(pairsMax, Math.max(0, ...supplies.map(({ pairs }) => pairs))),
    requests: Math.max(0, ...supplies.map(({ requests }) => requests)),
  };
}

/** Returns the options for a reproducer search that replays its scenarios on `runner`. */
export function replayWith(
  runner: TestRunner,
  violations: readonly CheckName[],
  supply: Supply,
  concurrency: number,
): Omit<SearchOptions, 'stop'> {
  const attempt: SearchOptions['replay'] = async (scenario, signal, purpose) => {
    // Turn off the runner's own repetitions. The search confirms its final result itself, and `throttled`
    // repeats any replay that was inconclusive because of overload.
    const once = { signal, confirms: false, isProvisional: true };
    // The runner normally reports a crash under the test case's own rule. The search may be looking for a
    // crash, so `otherChecks` tells the runner to report the crash as such.
    if (scenario.steps[0]?.do === 'question')
      return failIfRequired(await runner.run({ ...testCaseOf(scenario), otherChecks: violations }, once));
    // To confirm a scenario, run exactly the test case that `raft-lab replay` will run. That test case does
    // not use the shared `supply`, so the node may have to be probed again.
    return runner.run(purpose === 'confirm' ? testCaseOf(scenario) : stepsCase(scenario, supply), once);
  };
  return { replay: throttled(attempt, concurrency), violations, concurrency };
}
