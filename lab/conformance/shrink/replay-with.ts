import type { CheckName } from '../harness/outcome.ts';
import type { Supply } from '../harness/profile.ts';
import { testCaseOf } from '../reproducer/replay.ts';
import { failIfRequired } from '../runner/run-case.ts';
import type { TestRunner } from '../runner/test-runner.ts';
import { stepsCase, supplyFor } from '../steps/steps-case.ts';
import type { Scenario } from '../steps/steps.ts';
import type { SearchOptions } from './search.ts';
import { throttled } from './throttle.ts';

/** Limits the writes per key that are learned from the node. Learning more would take longer than it is worth. */
const pairsMax = 40;

/** Returns a supply that is large enough for each of the scenarios, so that the node is probed once for all of them. */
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
    // A single attempt is enough: the search confirms its result, and `throttled` repeats after overload.
    const once = { signal, confirms: false, isProvisional: true };
    // `otherChecks` reports a crash as such if that is what the search is looking for, not as the test case's rule.
    if (scenario.steps[0]?.do === 'question')
      return failIfRequired(await runner.run({ ...testCaseOf(scenario), otherChecks: violations }, once));
    // A confirmation runs exactly what `raft-lab replay` will run, at the price of probing the node again.
    return runner.run(purpose === 'confirm' ? testCaseOf(scenario) : stepsCase(scenario, supply), once);
  };
  return { replay: throttled(attempt, concurrency), violations, concurrency };
}
