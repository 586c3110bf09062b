/** Runs a campaign: one simulated run for each of many seeds, combined into a single result. */
import { addCounts, counterNames, zeroCounts, type CounterName } from '../world/counters.ts';
import type { SeedSummary } from './seed-summary.ts';
import { withConsecutiveSeeds, Workers, type CampaignOptions } from './workers.ts';

/** The content of `store/sim-latest.json`. */
export type CampaignResult = Awaited<ReturnType<typeof runCampaign>>['result'];

/** The result lists at most this many failed runs, and at most this many inconclusive runs. */
const failuresMax = 100;
/**
 * A passing run counts only if its clients invoked at least this many operations per minute of the fault
 * phase. A nearly idle run tests too little.
 */
const operationsMinPerMinute = 500;
const msPerMinute = 60_000;
const progressEveryMs = 2_000;

/** @param replay returns the command that replays a seed */
export async function runCampaign(runs: CampaignOptions, replay: (seed: number) => string) {
  const { firstSeed, seeds, durationMs, mutant, variant, logLine } = runs;
  const startMs = performance.now();
  const progress = { runs: 0, failed: 0, loggedMs: startMs };
  await using workers = new Workers(runs, seeds);
  const tasks = withConsecutiveSeeds({ seed: firstSeed, mutant, variant }, seeds);
  const summaries = await workers.run(tasks, ({ seed, verdict, finding }) => {
    progress.runs += 1;
    if (verdict !== 'pass') {
      progress.failed += 1;
      logLine(`seed ${seed}: ${verdict} ${finding?.property ?? ''}: ${finding?.message ?? ''}`);
    }
    const nowMs = performance.now();
    if (nowMs - progress.loggedMs < progressEveryMs) return;
    progress.loggedMs = nowMs;
    const perMinute = Math.round((progress.runs / (nowMs - startMs)) * msPerMinute);
    logLine(`${progress.runs} of ${seeds} runs, ${perMinute} per minute, ${progress.failed} not passed`);
  });
  const wallSeconds = (performance.now() - startMs) / 1_000;
  const counters = zeroCounts();
  for (const { counts } of summaries) addCounts(counters, counts);
  const ordered = summaries.toSorted((a, b) => a.seed - b.seed);
  const failed = ordered.filter(({ verdict }) => verdict === 'fail');
  const undecided = ordered.filter(({ verdict }) => verdict === 'undecided');
  const neverSeen = counterNames.filter((name) => counters[name] === 0);
  const fewest = (name: CounterName): number =>
    summaries.length === 0 ? 0 : Math.min(...summaries.map(({ counts }) => counts[name]));
  const operationsMin = (operationsMinPerMinute * durationMs) / msPerMinute;
  const idleRuns = summaries.filter(
    ({ verdict, counts }) => verdict === 'pass' && counts.operationsBegun < operationsMin,
  ).length;
  /**
   * Lists each run with its first failed or inconclusive check, and with the command that replays the run.
   */
  const summarize = (some: readonly SeedSummary[]) =>
    some.slice(0, failuresMax).map(({ seed, finding, digest }) => ({
      seed,
      property: finding?.property ?? 'unknown',
      message: finding?.message ?? '',
      digest,
      replay: replay(seed),
    }));
  const result = {
    runs: summaries.length,
    failed: failed.length,
    undecided: undecided.length,
    wallSeconds: Math.round(wallSeconds * 10) / 10,
    virtualSeconds: Math.round(summaries.reduce((sum, { virtualSeconds }) => sum + virtualSeconds, 0)),
    /** The lowest count of invoked operations in any run, and the lowest count of successful operations. */
    fewestOperations: fewest('operationsBegun'),
    fewestAnswered: fewest('operationsAnswered'),
    /**
     * The number of runs that passed with too few client operations. Even one such run makes the campaign
     * inconclusive.
     */
    idleRuns,
    counters,
    /** The kinds of event that never occurred in any run. If there are any, the campaign is inconclusive. */
    neverSeen,
    failures: summarize(failed),
    undecidedRuns: summarize(undecided),
  };
  return { result, notPassed: [...failed, ...undecided] };
}
