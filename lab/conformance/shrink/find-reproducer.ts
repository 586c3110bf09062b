/**
 * Searches for a reproducer of a failed run. Replays candidate scenarios until one fails in the same way as
 * the run, and then shrinks that candidate.
 */
import { race } from '../../search/race.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { CaseResult } from '../fixture/case-result.ts';
import type { ReproducerCandidate } from './candidates.ts';
import { reproduces, type FailingScenario, type SearchOptions } from './search.ts';
import { shrink } from './shrink.ts';

export interface Found extends FailingScenario {
  /** The scenario that first reproduced the failure, before it was shrunk. */
  readonly candidate: ReproducerCandidate;
}

/** Statistics of a search that found no reproducer. */
export interface NotFound {
  /** True if the time limit or Ctrl-C stopped the search. */
  readonly wasStopped: boolean;
  /** The number of scenarios that were replayed to their end. */
  readonly tried: number;
  /** The number of scenarios that reproduced the failure once, but not reliably when replayed again. */
  readonly unconfirmed: number;
  readonly inconclusive: number;
  /** The number of replays that were still inconclusive after retries, because the machine was overloaded. */
  readonly overloadedReplays: number;
  /** The checks that failed during the replays, but that the search was not looking for. */
  readonly otherViolations: readonly CheckName[];
  /** Why disk faults could not be injected, if a scenario needed them. */
  readonly skippedDiskFaults: Skip | undefined;
}

/**
 * @param groups the scenarios to try, in groups. A group is tried only if the earlier groups yield no
 * reproducer.
 */
export async function findReproducer(
  groups: readonly (readonly ReproducerCandidate[])[],
  given: SearchOptions,
): Promise<Found | NotFound> {
  const { concurrency, stop } = given;
  let overloadedReplays = 0;
  const replay: SearchOptions['replay'] = async (...call) => {
    const result = await given.replay(...call);
    if (result.outcome === 'inconclusive' && result.cause === 'overload') overloadedReplays += 1;
    return result;
  };
  const options = { ...given, replay };
  const results = new Map<ReproducerCandidate, CaseResult<CheckName>>();
  const attempt = async (
    candidate: ReproducerCandidate,
    cancelled: AbortSignal,
  ): Promise<Found | undefined> => {
    const result = await replay(candidate, cancelled, 'search');
    if (reproduces(result, options)) return { candidate, scenario: candidate, result };
    // A replay is cancelled when another scenario reproduces the failure first. Leave the cancelled scenario
    // out of `results`, so that it is tried again if the other one turns out to be flaky.
    if (!cancelled.aborted) results.set(candidate, result);
    return undefined;
  };
  for (const group of groups)
    for (;;) {
      const untried = group.filter((candidate) => !results.has(candidate));
      const found = await race(untried, attempt, { lanes: concurrency, signal: stop });
      if (found === undefined) break;
      results.set(found.candidate, found.result);
      const smallest = await shrink(found, options);
      if (smallest !== undefined) return { ...smallest, candidate: found.candidate };
    }
  return { ...summarize([...results.values()], options), overloadedReplays };
}

function summarize(
  results: readonly CaseResult<CheckName>[],
  options: SearchOptions,
): Omit<NotFound, 'overloadedReplays'> {
  const failed = results.filter((result) => result.outcome === 'failed');
  const rules = failed.map(({ rule }) => rule);
  const skipped = results.filter((result) => result.outcome === 'skipped');
  return {
    wasStopped: options.stop.aborted,
    tried: results.length,
    unconfirmed: failed.filter((result) => reproduces(result, options)).length,
    inconclusive: results.filter(({ outcome }) => outcome === 'inconclusive').length,
    otherViolations: [...new Set(rules.filter((rule) => !options.violations.includes(rule)))],
    skippedDiskFaults: skipped.find(({ cause }) => cause === 'disk-faults'),
  };
}
