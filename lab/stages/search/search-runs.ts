/** Runs the seeds of a search on any host, and chooses the runs to report. */
import type { OverallVerdict } from '../../check/verdict.ts';
import { seedMax } from '../../support/seed-max.ts';
import { searchLoop } from '../../search/search-loop.ts';
import { findingsIn, withRunFindings } from '../findings.ts';
import type { CheckedRun, StageResult } from '../result.ts';
import type { Search, Searcher, SeedRun } from './search.ts';
import { addRun, concludeSearch, emptyTally, type SearchEvidence } from './tally.ts';

export async function searchRuns(
  searcher: Searcher,
  { seeds, workMax, kindOf = searcher.kindOf, stopsAtLimit }: Search,
  signal: AbortSignal,
): Promise<StageResult<SearchEvidence>> {
  using _ = { [Symbol.dispose]: () => searcher.release?.() };
  let tally: SearchEvidence = emptyTally;
  const failed = new Map<string | undefined, SeedRun>();
  /** The first run with each other verdict. */
  const first: Partial<Record<OverallVerdict, SeedRun>> = {};
  let previewing: Promise<void> | undefined;
  try {
    for await (const run of seedRuns(searcher, signal, seeds, workMax)) {
      if (run.verdict === 'fail') {
        const kind = kindOf?.(run.failed);
        if (failed.has(kind)) await run.discard?.();
        else {
          failed.set(kind, run);
          searcher.onFailure?.(run);
          // The search goes on, and may be killed before it reports.
          if (kindOf !== undefined) await run.keep?.();
        }
        if (kindOf !== undefined) continue;
        previewing = run.preview?.();
        break;
      }
      const before = tally;
      tally = addRun(tally, run);
      first[run.verdict] ??= run;
      if (isWorthKeeping(before, tally)) await run.keep?.();
      if (first[run.verdict] !== run) await run.discard?.();
      if (stopsAtLimit === true && run.hasExceededLimit === true) break;
    }
  } catch (error) {
    if (failed.size === 0) throw error;
    searcher.onError?.(error);
  }
  await previewing;
  tally = { ...tally, skippedFaults: searcher.skippedFaults ?? [] };
  const doubted = searcher.requiresEach ? (first.error ?? first.undecided) : undefined;
  const reports: StageResult<CheckedRun>[] = [];
  for (const run of failed.size > 0 || doubted === undefined ? failed.values() : [doubted])
    reports.push(await run.report(tally));
  const [decisive] = reports;
  const result =
    decisive === undefined
      ? concludeSearch(tally, searcher.unit)
      : {
          ...withRunFindings(decisive, reports.flatMap(findingsIn)),
          evidence: { ...tally, runs: reports.map(({ evidence }) => evidence) },
        };
  return searcher.annotate?.(result) ?? result;
}

async function* seedRuns(
  searcher: Searcher,
  signal: AbortSignal,
  seeds = Infinity,
  workMax = Infinity,
): AsyncGenerator<SeedRun> {
  const { firstSeed, runsMin, lanes, ms, order } = searcher;
  function* consecutive(): Generator<number> {
    for (let at = 0; at < seeds; at += 1) yield (firstSeed + at) % (seedMax + 1);
  }
  const runs = searchLoop(searcher.seeds ?? consecutive(), (seed, slot) => searcher.run(seed, slot), {
    lanes,
    order,
    signal,
    ms,
    runsMin,
    workMax,
    workOf: (run) => run?.work ?? 0,
  });
  try {
    for await (const run of runs) {
      if (run !== undefined) yield run;
    }
  } finally {
    await searcher.close?.();
  }
}

/** A few show the cause. A long search on a busy machine would fill the disk with more. */
const inconclusiveKeptMax = 3;

/** Whether the last run was one of the first inconclusive ones, or the first with some expected failure. */
function isWorthKeeping(before: SearchEvidence, { expected, inconclusive }: SearchEvidence): boolean {
  if (expected.length > before.expected.length) return true;
  return inconclusive.length > before.inconclusive.length && inconclusive.length <= inconclusiveKeptMax;
}
