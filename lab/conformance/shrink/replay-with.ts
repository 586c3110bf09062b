import type { CheckName } from '../harness/outcome.ts';
import type { Supply } from '../harness/profile.ts';
import { testCaseOf } from '../reproducer/replay.ts';
import { failIfRequired } from '../fixture/run-case.ts';
import type { CaseFixture } from '../fixture/case-fixture.ts';
import { stepsCase, supplyFor } from '../steps/steps-case.ts';
import { crashPointOf, isHandwritten, type ReproducerScript } from '../steps/steps.ts';
import type { SearchOptions } from './search.ts';
import { throttled } from './throttle.ts';

/**
 * Before replaying, the lab sends writes to the node and records the resulting log entries, for fake leaders
 * to reuse. At most this many writes are recorded per key, because more would slow down the search.
 */
const pairsMax = 40;

/**
 * Returns upper bounds on writes and client requests that cover all the scenarios. The bounds determine how
 * many log entries the lab records from the node before replaying. With the same bounds for every scenario,
 * the lab records only once.
 */
export function commonSupply(scenarios: readonly ReproducerScript[]): Supply {
  const supplies = scenarios.map(({ steps }) => supplyFor(steps));
  return {
    pairs: Math.min(pairsMax, Math.max(0, ...supplies.map(({ pairs }) => pairs))),
    requests: Math.max(0, ...supplies.map(({ requests }) => requests)),
  };
}

/** Returns the options for a reproducer search that replays its scenarios on `fixture`. */
export function replayWith(
  fixture: CaseFixture,
  violations: readonly CheckName[],
  supply: Supply,
  concurrency: number,
): Omit<SearchOptions, 'stop'> {
  const attempt: SearchOptions['replay'] = async (scenario, signal, purpose) => {
    // Turn off the fixture's own repetitions. The search confirms its final result itself, and `throttled`
    // repeats any replay that was inconclusive because of overload.
    const once = { signal, confirms: false, isProvisional: true, crashPoint: crashPointOf(scenario) };
    // For a handwritten test case, the fixture normally reports a crash as a violation of that case's Raft
    // rule. The search may be looking for a crash, so `otherChecks` makes the fixture report it as a crash.
    if (isHandwritten(scenario))
      return failIfRequired(await fixture.run({ ...testCaseOf(scenario), otherChecks: violations }, once));
    // To confirm a scenario, run exactly the test case that `raft-lab replay` will run. That test case does
    // not use the shared `supply`, so the lab may have to record the node's log entries again.
    return fixture.run(purpose === 'confirm' ? testCaseOf(scenario) : stepsCase(scenario, supply), once);
  };
  return { replay: throttled(attempt, concurrency), violations, concurrency };
}
