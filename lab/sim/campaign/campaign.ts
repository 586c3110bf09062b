/** Many runs in virtual time, and their common result. */
import type { ExitCode } from '../../check/verdict.ts';
import { addCounts, counterNames, zeroCounts, type CounterName } from '../counters.ts';
import type { SeedSummary } from './seed-summary.ts';
import { inSeeds, Workers, type ManyRuns } from './workers.ts';

/** The content of `store/sim-latest.json`. */
export type CampaignResult = Awaited<ReturnType<typeof runCampaign>>;

/** The number of failures that are kept in full. */
const failuresMax = 100;
/** The least number of operations that clients begin in a minute of faults. */
const operationsMinPerMinute = 500;
const msPerMinute = 60_000;
const progressEveryMs = 2_000;

/** @param replay the one command that runs a seed again */
export async function runCampaign(runs: ManyRuns, replay: (seed: number) => string) {
  const { firstSeed, seeds, durationMs, mutant, say } = runs;
  const beganMs = performance.now();
  const progress = { runs: 0, failed: 0, saidMs: beganMs };
  await using workers = new Workers(runs, seeds);
  const tasks = inSeeds({ seed: firstSeed, mutant }, seeds);
  const summaries = await workers.run(tasks, ({ seed, verdict, finding }) => {
    progress.runs += 1;
    if (verdict !== 'pass') {
      progress.failed += 1;
      say(`${verdict} ${finding?.property ?? ''}: ${finding?.message ?? ''}\n  ${replay(seed)}`);
    }
    const nowMs = performance.now();
    if (nowMs - progress.saidMs < progressEveryMs) return;
    progress.saidMs = nowMs;
    const aMinute = Math.round((progress.runs / (nowMs - beganMs)) * msPerMinute);
    say(`${progress.runs} of ${seeds} runs, ${aMinute} a minute, ${progress.failed} not passed`);
  });
  const wallSeconds = (performance.now() - beganMs) / 1_000;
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
  const isWhole = summaries.length === seeds && neverSeen.length === 0 && idleRuns === 0;
  /** Each with the one command that shows it again. */
  const inShort = (some: readonly SeedSummary[]) =>
    some.slice(0, failuresMax).map(({ seed, finding, digest }) => ({
      seed,
      property: finding?.property ?? 'unknown',
      message: finding?.message ?? '',
      digest,
      replay: replay(seed),
    }));
  return {
    runs: summaries.length,
    failed: failed.length,
    undecided: undecided.length,
    wallSeconds: Math.round(wallSeconds * 10) / 10,
    virtualSeconds: Math.round(summaries.reduce((sum, { virtualSeconds }) => sum + virtualSeconds, 0)),
    /** The fewest operations that clients began in one run, and the fewest that were answered. */
    fewestOperations: fewest('operationsBegun'),
    fewestAnswered: fewest('operationsAnswered'),
    /** Runs that passed although clients did too little to prove much: any leaves the campaign undecided. */
    idleRuns,
    counters,
    /** Counters that stayed at zero. Something was not tested then, and the campaign is undecided. */
    neverSeen,
    failures: inShort(failed),
    undecidedRuns: inShort(undecided),
    exitCode: exitCodeOf(summaries, isWhole),
  };
}

/**
 * As for a single run: a violation before a failed recovery, and that before doubt; a campaign that lacks
 * something is in doubt, too.
 */
function exitCodeOf(summaries: readonly SeedSummary[], isWhole: boolean): ExitCode {
  for (const code of [1, 4, 2, 3] as const)
    if (summaries.some(({ exitCode }) => exitCode === code)) return code;
  return isWhole ? 0 : 3;
}
