/** The loop of every search, on any host. */
import type { OverallVerdict } from '../../check/verdict.ts';
import { seedMax } from '../../formats/plan/generate/generate-plan.ts';
import type { StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import type { Search, Searcher, SeedRun } from './search.ts';
import { addRun, concludeSearch, emptyTally, type SearchEvidence, type SearchResult } from './tally.ts';

export async function searchRuns(
  searcher: Searcher,
  { seeds, workMax, kindOf, reportsPass }: Search,
  signal: AbortSignal,
): Promise<SearchResult> {
  let tally: SearchEvidence = { ...emptyTally, skippedFaults: searcher.skippedFaults ?? [] };
  const failed = new Map<string | undefined, SeedRun>();
  /** The first run with each other verdict. */
  const first: Partial<Record<OverallVerdict, SeedRun>> = {};
  for await (const run of seedRuns(searcher, signal, seeds, workMax)) {
    if (run.verdict === 'fail') {
      const kind = kindOf?.(run.failed);
      if (!failed.has(kind)) failed.set(kind, run);
      if (kindOf === undefined) break;
      continue;
    }
    const before = tally;
    tally = addRun(tally, run);
    first[run.verdict] ??= run;
    if (!isWorthKeeping(before, tally)) await run.discard?.();
  }
  const doubted = searcher.requiresEach ? (first.error ?? first.undecided) : undefined;
  const other = doubted ?? (reportsPass === true && !signal.aborted ? first.pass : undefined);
  const reports: StageResult<CheckedRun>[] = [];
  for (const run of failed.size > 0 || other === undefined ? failed.values() : [other])
    reports.push(await run.report(tally));
  const [decisive] = reports;
  if (decisive !== undefined)
    return { ...decisive, evidence: { ...tally, runs: reports.map(({ evidence }) => evidence) } };
  const result = concludeSearch(tally);
  return searcher.annotate?.(result) ?? result;
}

/** After this much work, a search no longer overruns its time to reach `runsMin`. */
const overtimeWorkMax = 2e9;

/** Yields the runs in the order of their seeds, so that the number of lanes never changes a result. */
async function* seedRuns(
  searcher: Searcher,
  signal: AbortSignal,
  seeds = Infinity,
  workMax = Infinity,
): AsyncGenerator<SeedRun> {
  const { firstSeed, runsMin, lanes } = searcher;
  const endMs = performance.now() + searcher.ms;
  const idle = Array.from({ length: lanes }, (_, lane) => lane);
  const queue: {
    readonly run: ReturnType<Searcher['run']>;
    readonly ended: Promise<void>;
    hasEnded?: true;
  }[] = [];
  let [started, work] = [0, 0];
  const hasNext = (): boolean =>
    !signal.aborted &&
    started < seeds &&
    ((started < runsMin && work < overtimeWorkMax) || performance.now() < endMs);
  const start = (lane: number): void => {
    const run = searcher.run((firstSeed + started) % (seedMax + 1), {
      lane,
      leftMs: Math.round(endMs - performance.now()),
    });
    const ended = Promise.allSettled([run]).then(([{ status }]) => {
      entry.hasEnded = true;
      if (status === 'fulfilled') idle.push(lane);
    });
    const entry: (typeof queue)[number] = { run, ended };
    queue.push(entry);
    started += 1;
  };
  try {
    for (;;) {
      while (queue[0]?.hasEnded === true) {
        const run = await queue.shift()?.run;
        if (run === undefined) return;
        yield run;
        work += run.work ?? 0;
        if (work > workMax) return;
      }
      for (const lane of idle.splice(0)) if (hasNext()) start(lane);
      if (queue.length === 0) return;
      await Promise.race(queue.filter(({ hasEnded }) => hasEnded !== true).map(({ ended }) => ended));
    }
  } finally {
    await searcher.close?.();
  }
}

const inconclusiveKeptMax = 3;

/** Whether the last run was one of the first inconclusive ones, or the first with some expected failure. */
function isWorthKeeping(before: SearchEvidence, { expected, inconclusive }: SearchEvidence): boolean {
  if (expected.length > before.expected.length) return true;
  return inconclusive.length > before.inconclusive.length && inconclusive.length <= inconclusiveKeptMax;
}
