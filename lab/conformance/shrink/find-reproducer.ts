/** The search for a reproducer: replays candidates until one fails with the right violation, then shrinks that one. */
import type { Skip } from '../../support/check-outcome.ts';
import type { CheckName } from '../harness/outcome.ts';
import type { TestResult } from '../runner/test-result.ts';
import type { Candidate } from './candidates.ts';
import { race } from './race.ts';
import { reproduces, type FailingScenario, type SearchOptions } from './search.ts';
import { shrink } from './shrink.ts';

export interface Found extends FailingScenario {
  /** The candidate before shrinking. */
  readonly candidate: Candidate;
}

/** What became of the candidates of a search that found no reproducer. */
export interface NotFound {
  /** True if the search was stopped before it had tried every candidate. */
  readonly wasStopped: boolean;
  /** The number of candidates that were replayed to their end. The other fields describe some of these. */
  readonly tried: number;
  /** How many reproduced the violation, but not in every replay. */
  readonly flaky: number;
  readonly inconclusive: number;
  /** The violations that candidates showed instead of the wanted ones. */
  readonly otherViolations: readonly CheckName[];
  /** Why disk faults could not be injected, if a candidate needed them. */
  readonly skippedDiskFaults: Skip | undefined;
}

/** @param groups a group is tried only if the earlier ones yield no reproducer */
export async function findReproducer(
  groups: readonly (readonly Candidate[])[],
  options: SearchOptions,
): Promise<Found | NotFound> {
  const { replay, concurrency, stop } = options;
  const results = new Map<Candidate, TestResult<CheckName>>();
  const attempt = async (candidate: Candidate, cancelled: AbortSignal): Promise<Found | undefined> => {
    const result = await replay(candidate, cancelled, 'search');
    if (reproduces(result, options)) return { candidate, scenario: candidate, result };
    // A cancelled candidate is tried again if the one that won the race turns out to be flaky.
    if (!cancelled.aborted) results.set(candidate, result);
    return undefined;
  };
  for (const group of groups)
    for (;;) {
      const untried = group.filter((candidate) => !results.has(candidate));
      const found = await race(untried, attempt, { concurrency, signal: stop });
      if (found === undefined) break;
      results.set(found.candidate, found.result);
      const smallest = await shrink(found, options);
      if (smallest !== undefined) return { ...smallest, candidate: found.candidate };
    }
  return summarize([...results.values()], groups.flat().length, options);
}

function summarize(
  results: readonly TestResult<CheckName>[],
  candidates: number,
  options: SearchOptions,
): NotFound {
  const failed = results.filter((result) => result.outcome === 'failed');
  const rules = failed.filter(({ testCase }) => testCase.isAdvice !== true).map(({ rule }) => rule);
  const skipped = results.filter((result) => result.outcome === 'skipped');
  return {
    wasStopped: results.length < candidates,
    tried: results.length,
    flaky: failed.filter((result) => reproduces(result, options)).length,
    inconclusive: results.filter(({ outcome }) => outcome === 'inconclusive').length,
    otherViolations: [...new Set(rules.filter((rule) => !options.violations.includes(rule)))],
    skippedDiskFaults: skipped.find(({ skipCause }) => skipCause === 'disk-faults')?.skipped,
  };
}
