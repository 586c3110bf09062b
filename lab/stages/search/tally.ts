/** Counts the runs of a search, in virtual or in real time, and derives the result of the stage. */
import { concludeCheck, skippedCheck, type CheckResult } from '../../check/check-result.ts';
import { acceptedCheck, describeId, type ObservedFailure } from '../../check/expected/expected-failures.ts';
import type { SkippedCheck } from '../../check/property.ts';
import { commonTopics } from '../../check/untested.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { countOf } from '../../support/count-of.ts';
import { sumCounts } from '../../support/sum-counts.ts';
import { inconclusiveStage, type CheckedRun, type StageResult } from '../result.ts';
import type { Gaps } from './seed-verdict.ts';

export interface SearchEvidence {
  /** The number of runs that passed. A cluster that has run several episodes counts once for each. */
  readonly passed: number;
  /** What those runs examined, by kind. */
  readonly examined: Readonly<Record<string, number>>;
  /** What all of those runs have left out. */
  readonly gaps?: Gaps | undefined;
  /** The seed and the reason of each run that proved nothing. */
  readonly inconclusive: readonly string[];
  /** The first occurrence of each expected failure. The search went on after them. */
  readonly expected: readonly ObservedFailure[];
  /** The kinds of faults that the node or its peer protocol does not support. */
  readonly skippedFaults?: readonly SkippedCheck[];
  readonly skippedDiskFaults?: Skip | undefined;
  /** The reported runs. The result explains the first. Never empty after a failure. */
  readonly runs: readonly CheckedRun[];
}

/** A run that found no new failure. */
interface CountedRun extends Pick<SearchEvidence, 'examined' | 'gaps' | 'skippedDiskFaults'> {
  readonly seed: number;
  readonly expected: readonly (ObservedFailure & { readonly reason?: string })[];
  readonly episodes?: number;
  /** Why the run proved nothing. Undefined if it passed. */
  readonly doubt: string | undefined;
}

/** Begins the name of a property that no run of a search could check. */
export const propertyPrefix = 'seeds/';

export const emptyTally: SearchEvidence = {
  passed: 0,
  examined: {},
  inconclusive: [],
  expected: [],
  runs: [],
};

export function addRun(tally: SearchEvidence, run: CountedRun): SearchEvidence {
  const label = `seed ${run.seed}`;
  const expected = [...tally.expected];
  for (const { reason: _reason, seen, ...id } of run.expected) {
    const failure = { ...id, seen: `${label}: ${seen}` };
    if (expected.every((known) => describeId(known) !== describeId(failure))) expected.push(failure);
  }
  const common = { ...tally, expected, skippedDiskFaults: tally.skippedDiskFaults ?? run.skippedDiskFaults };
  return run.doubt === undefined
    ? {
        ...common,
        passed: tally.passed + (run.episodes ?? 1),
        examined: sumCounts([tally.examined, run.examined]),
        gaps: commonGaps(tally.gaps, run.gaps),
      }
    : { ...common, inconclusive: [...tally.inconclusive, `${label}: ${run.doubt}`] };
}

function commonGaps(some: Gaps | undefined, others: Gaps | undefined): Gaps | undefined {
  if (some === undefined || others === undefined) return some ?? others;
  const names = others.properties.map(({ name }) => name);
  return {
    topics: commonTopics(some.topics, others.topics),
    properties: some.properties.filter(({ name }) => names.includes(name)),
  };
}

/** Returns the result of a search in which no run failed. Inconclusive runs are listed as not tested. */
export function concludeSearch(tally: SearchEvidence, unit = 'seed'): StageResult<SearchEvidence> {
  const { passed, inconclusive, expected, skippedFaults = [], skippedDiskFaults, gaps } = tally;
  const [doubt] = inconclusive;
  const others: CheckResult[] = [
    ...expected.map((failure) => acceptedCheck(failure)),
    ...skippedFaults.map((skip) => skippedCheck(skip.name, 'feature', skip)),
    ...(gaps?.properties ?? []).map((skip) => ({ ...skip, name: propertyPrefix + skip.name })),
  ];
  if (skippedDiskFaults !== undefined)
    others.push(skippedCheck('disk faults', 'disk-faults', skippedDiskFaults));
  if (passed === 0) {
    const stage = inconclusiveStage(
      'seeds',
      'node',
      `no run passed${doubt === undefined ? '' : ` (${doubt})`}`,
    );
    return { ...stage, checks: [...stage.checks, ...others], evidence: tally };
  }
  if (doubt !== undefined)
    others.push({
      name: 'inconclusive seeds',
      outcome: 'skipped',
      cause: 'no-evidence',
      reason: `${countOf(inconclusive.length, 'run')} proved nothing (${doubt})`,
      remedy: 'Such runs count neither as a pass nor as a failure.',
    });
  return {
    checks: [concludeCheck('seeds', { runs: passed }), ...others],
    summary: `${countOf(passed, unit)} passed${doubt === undefined ? '' : `, ${inconclusive.length} inconclusive`}`,
    untested: gaps && { topics: gaps.topics, additions: [] },
    evidence: tally,
  };
}
