/**
 * Fuzzing: runs random step sequences against one node, several in parallel, until a sequence fails or the
 * time is up.
 */
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { conclude } from '../../support/check-outcome.ts';
import { sumCounts } from '../../support/sum-counts.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
import { describeInconclusive, raftRuleOf, type CheckName } from '../harness/outcome.ts';
import { describeSteps } from '../report/describe-steps.ts';
import { createReproducer, type Reproducer } from '../reproducer/reproducer.ts';
import { wasSpoiledByStall } from '../runner/run-case.ts';
import type { FuzzSummary } from '../runner/suite-result.ts';
import type { FailedResult, TestResult } from '../runner/test-result.ts';
import { TestRunner, type TestTarget } from '../runner/test-runner.ts';
import { replayWith } from '../shrink/replay-with.ts';
import { withCauses } from '../shrink/same-violation.ts';
import { shrink } from '../shrink/shrink.ts';
import { stepsCase } from '../steps/steps-case.ts';
import type { Scenario } from '../steps/steps.ts';
import type { ExpectedFailures, Failure } from '../../check/expected/expected-failures.ts';
import { failsAsExpected, failureOf } from '../runner/expected-results.ts';
import { generateScenario, supply } from './generate-scenario.ts';

export interface FuzzOptions {
  /** The seed of the first sequence. Each further sequence uses the next number. */
  readonly firstSeed: number;
  /** The number of sequences that run in parallel. */
  readonly atATime: number;
  /** Stops the search for a failing sequence, when the time is up or on Ctrl-C. */
  readonly signal: AbortSignal;
  /** How the node was started. This is saved in the reproducer file. */
  readonly record: NodeRecord | undefined;
  /** Aborted on Ctrl-C. Unlike `signal`, it also stops the shrinking of a failing sequence. */
  readonly interrupted: AbortSignal;
  /** The failures that the user has accepted. The search continues after them. */
  readonly expected?: ExpectedFailures | undefined;
}

export interface FuzzResult {
  readonly summary: FuzzSummary;
  /** Set if a sequence failed. */
  readonly reproducer: Reproducer | undefined;
}

interface SearchResult extends Pick<FuzzSummary, 'inconclusive' | 'expected'> {
  /** One element per sequence that passed: how many messages and faults the lab checked in that sequence. */
  readonly passed: readonly Readonly<Record<string, number>>[];
  /** The first sequence that failed. */
  readonly failing:
    (Scenario & { readonly seed: number; readonly result: FailedResult<CheckName> }) | undefined;
}

/** The time limit for shrinking a failing sequence. */
const shrinkMs = 60_000;
const seedCount = 2 ** 32;

/**
 * @throws NodeNotTestable if the node cannot be elected and commit a write even though all peers cooperate
 */
export async function fuzz(target: TestTarget, options: FuzzOptions): Promise<FuzzResult> {
  const { atATime, record, interrupted } = options;
  await using runner = new TestRunner(target);
  const skippedDiskSteps = await runner.probeDisks();
  const { failing, ...counts } = await search(runner, options, skippedDiskSteps === undefined);
  const summary = { ...summaryOf(counts), skippedDiskSteps };
  if (failing === undefined) return { summary, reproducer: undefined };
  const { seed, voters, snapshotEntries } = failing;
  const first = { scenario: failing, result: failing.result };
  // The steps must not shrink to an accepted violation, which would then take the place of the new one.
  const violations = withCauses(failing.result.rule).filter(
    (rule) => !failsAsExpected(options.expected, { ...failing.result, rule }),
  );
  const shrunk = await shrink(first, {
    ...replayWith(runner, violations, supply, atATime),
    stop: withTimeLimit(interrupted, shrinkMs),
  });
  // `shrunk` is undefined if the sequence does not fail reliably. The node did fail once, so the original
  // steps are reported in that case.
  const { scenario, result } = shrunk ?? first;
  const { steps } = scenario;
  const { rule, expected, seen, needsExpected, transcript, output } = result;
  const failure = {
    seed,
    rule: raftRuleOf(rule),
    check: rule,
    expected,
    seen,
    needsExpected,
    transcript,
    output,
  };
  const doubt = shrunk === undefined && ({ isUnconfirmed: true } as const);
  return {
    summary: { ...summary, failure: { ...failure, steps: describeSteps(steps), ...doubt } },
    reproducer: createReproducer({ mistake: rule, seen, voters, snapshotEntries, steps, node: record }),
  };
}

/** Summarizes a search in which no sequence failed. */
export function summaryOf({
  passed,
  inconclusive,
  expected = [],
}: Omit<SearchResult, 'failing'>): FuzzSummary {
  const first = expected[0]?.seen ?? inconclusive[0];
  const outcome = conclude(sumCounts(passed), {
    reason: `no sequence of steps ran to its end${first === undefined ? '' : ` (${first})`}`,
    remedy: 'Give --fuzz more time, on an idle machine, and fix failed test cases first.',
  });
  return {
    passed: passed.length,
    inconclusive,
    failure: undefined,
    ...(expected.length > 0 && { expected }),
    ...outcome,
  };
}

async function search(
  runner: TestRunner,
  { firstSeed, atATime, signal, expected: list }: FuzzOptions,
  hasDiskFaults: boolean,
): Promise<SearchResult> {
  const inconclusive: string[] = [];
  const passed: SearchResult['passed'][number][] = [];
  const expected: Failure[] = [];
  let started = 0;
  let failing: SearchResult['failing'];
  const isFinished = (): boolean => failing !== undefined || signal.aborted;
  /** @returns true if the result was not recorded, because the sequence has to run again alone */
  const runSeed = async (seed: number, stop: AbortSignal, isProvisional: boolean): Promise<boolean> => {
    const scenario = await generateScenario(runner, seed, hasDiskFaults);
    const options = { signal: stop, acceptsInconclusive: true, isProvisional };
    const result = await runner.run(stepsCase(scenario, supply), options);
    if (isProvisional && wasSpoiledByStall(result)) return true;
    if (result.outcome === 'failed') {
      const failure = { ...failureOf(result), seen: `seed ${seed}: ${result.seen}` };
      if (!failsAsExpected(list, result)) failing ??= { ...scenario, seed, result };
      else if (!expected.some(({ rule }) => rule === failure.rule)) expected.push(failure);
    } else if (result.outcome === 'passed' && result.unconfirmed === undefined) passed.push(result.examined);
    else if (!stop.aborted) inconclusive.push(`seed ${seed}: ${describeDoubt(result)}`);
    return false;
  };
  // A violation during a stall of the lab proves nothing, and the parallel sequences themselves can cause stalls.
  // So the search pauses at such a violation, and reruns that sequence alone.
  while (!isFinished()) {
    const paused = new AbortController();
    const stop = AbortSignal.any([signal, paused.signal]);
    const suspects: number[] = [];
    const lane = async (): Promise<void> => {
      while (!stop.aborted) {
        const seed = (firstSeed + started) % seedCount;
        started += 1;
        if (await runSeed(seed, stop, true)) suspects.push(seed);
        if (failing !== undefined || suspects.length > 0) paused.abort();
      }
    };
    // An error in one lane stops the others.
    await Promise.all(Array.from({ length: atATime }, lane)).finally(() => paused.abort());
    for (const seed of suspects) if (!isFinished()) await runSeed(seed, signal, false);
  }
  return { passed, inconclusive, expected, failing };
}

function describeDoubt(result: Exclude<TestResult<CheckName>, { outcome: 'failed' }>): string {
  if (result.outcome === 'passed') return `a violation did not recur in a second run: ${result.unconfirmed}`;
  return result.outcome === 'skipped' ? result.skipped.reason : describeInconclusive(result);
}
