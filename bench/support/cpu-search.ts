/** Searches seeds in this thread for a given CPU time, which a busy machine does not change. */
import type { Simulator } from '../../lab/sim/simulator/simulator.ts';
import type { StageResult } from '../../lab/stages/result.ts';
import { searchRuns } from '../../lab/stages/search/search-runs.ts';
import type { Searcher } from '../../lab/stages/search/search.ts';
import type { SearchEvidence } from '../../lab/stages/search/tally.ts';
import { memoryTestbed } from '../../lab/teach/stages/memory-testbed.ts';
import { requireHost } from '../../lab/stages/testbed/testbed.ts';

export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** `seconds` is the CPU time up to the last seed, without the explanation of a failure. */
export async function searchForCpuTime(
  simulator: Simulator,
  firstSeed: number,
  secondsMax: number,
): Promise<StageResult<SearchEvidence> & { readonly seconds: number }> {
  const [began, timeUp] = [cpuSeconds(), new AbortController()];
  let seconds = 0;
  const context = { out: '', signal: new AbortController().signal };
  const search = { firstSeed, ms: Infinity, shrink: false };
  const searcher = await requireHost(memoryTestbed(simulator, 'en'), { kind: 'search' }).openSearch(
    context,
    search,
  );
  const run: Searcher['run'] = (...args) =>
    searcher.run(...args).finally(() => {
      seconds = cpuSeconds() - began;
      if (seconds >= secondsMax) timeUp.abort();
    });
  return { ...(await searchRuns({ ...searcher, run }, search, timeUp.signal)), seconds };
}
