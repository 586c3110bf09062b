/** The search of `test --for`: the stage `cluster` with one seed after another, until a run does not pass. */
import type { ClusterEvidence } from '../open-run.ts';
import { outcomeOf, type StageResult } from '../result.ts';
import { clusterSeedRun } from '../search/cluster-search.ts';
import { searchRuns } from '../search/search-runs.ts';
import { defaultSearchMs, type Searcher } from '../search/search.ts';
import type { SearchEvidence } from '../search/tally.ts';

/** @param ms no run starts after this time. By default, that of `--thorough`. */
export function repeatRuns(
  runSeed: (seed: number, leftMs: number) => Promise<StageResult<ClusterEvidence>>,
  { firstSeed, ms }: { readonly firstSeed: number; readonly ms: number | undefined },
  signal: AbortSignal,
): Promise<StageResult<SearchEvidence>> {
  const unmet = new AbortController();
  const searcher: Searcher = {
    ms: ms ?? defaultSearchMs.thorough,
    firstSeed,
    lanes: 1,
    // One long run alone may use up the default time.
    runsMin: ms === undefined ? 2 : 1,
    requiresEach: true,
    async run(seed, { leftMs }) {
      const result = await runSeed(seed, leftMs);
      if (outcomeOf(result) !== 'passed') unmet.abort();
      return clusterSeedRun(result);
    },
  };
  return searchRuns(searcher, {}, AbortSignal.any([signal, unmet.signal]));
}
