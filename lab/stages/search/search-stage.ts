/** The stage `search`: runs one generated plan after another, until a run fails or the budget is spent. */
import { compareFailures } from '../../check/expected/expected-failures.ts';
import { exitCodeOf, outcomeOf, skippedStage, type StageResult } from '../result.ts';
import type { Purpose } from '../selection/selected-plan.ts';
import { interrupted, type StageContext } from '../stage.ts';
import { hostFor, isHost, type Testbed } from '../testbed/testbed.ts';
import { searchRuns } from './search-runs.ts';
import type { Search } from './search.ts';
import { emptyTally, type SearchEvidence } from './tally.ts';

export async function searchStage(
  testbed: Testbed,
  context: StageContext,
  search: Search,
  purpose: Purpose = {},
): Promise<StageResult<SearchEvidence>> {
  const { signal } = context;
  const host = hostFor(testbed, { ...purpose, kind: 'search', isOptional: search.isOptional });
  if (!isHost(host)) return { ...skippedStage('search', 'machine', host), evidence: emptyTally };
  const result = await searchRuns(await host.openSearch(context, search), search, signal);
  const survivesAbort =
    outcomeOf(result) === 'failed' || (search.ms !== undefined && result.evidence.passed > 0);
  if (signal.aborted && !survivesAbort) throw interrupted('during the search of seeds');
  if (context.expected === undefined) return result;
  const { expected = [], unexpected = [] } = result.comparison ?? {};
  const failures = [...result.evidence.expected, ...expected, ...unexpected];
  // A search that misses a listed failure does not show that it is fixed.
  const comparison = compareFailures(context.expected, failures, () => false);
  return { ...result, comparison: { ...comparison, exitCode: exitCodeOf(result) } };
}
