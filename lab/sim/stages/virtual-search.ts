/** The search in virtual time. */
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { describeUnreached, type SearchInfo } from '../../results/report/search-info.ts';
import type { Slot } from '../../search/search-loop.ts';
import { seedResult, type SeedResult } from '../simulator/seed-result.ts';
import type { SimulationRequest, Simulator } from '../simulator/simulator.ts';
import { countOf } from '../../support/count-of.ts';
import { harmlessRules } from '../../stages/findings.ts';
import { skippedStage, type StageResult } from '../../stages/result.ts';
import { expectedFlag, type StageContext } from '../../stages/stage.ts';
import { searchMs, type Search, type Searcher, type SeedRun } from '../../stages/search/search.ts';
import { simulatedRunStage, type Simulation } from './simulated-run.ts';
import type { SearchEvidence } from '../../stages/search/tally.ts';

/** On a slow or busy machine, the default search takes longer, so that a pass still means something. */
const seedsMin = 10;

/** Where the seeds are simulated. */
export interface SeedPool extends Pick<Searcher, 'lanes' | 'close'> {
  /** Resolves with undefined if the run was interrupted. */
  run(slot: Slot, request: Omit<SimulationRequest, 'signal'>): Promise<SeedResult | undefined>;
}

export type OpenPool = (simulator: Simulator, search: Search, signal: AbortSignal) => SeedPool;

const inThisThread: OpenPool = (simulator, _search, signal) => ({
  lanes: 1,
  async run(_slot, request) {
    const run = await simulator.run({ ...request, signal });
    return signal.aborted ? undefined : seedResult(run);
  },
});

export function virtualSearcher(
  simulation: Simulation,
  outer: StageContext,
  search: Search,
  openPool = inThisThread,
): Searcher {
  const { simulator, store } = simulation;
  const context = { ...outer, out: search.folder ?? outer.out };
  const { signal, expected, onProgress, findings = [] } = context;
  // The user is waiting for a failure that is known already, so the search is not prolonged.
  const hasFailure = findings.some(({ severity }) => severity !== 'harmless');
  const {
    firstSeed = 1,
    stalls = true,
    shrink = !hasFailure && context.shrinks !== false,
    ignoredRules = harmlessRules(findings),
    replay,
  } = search;
  const mode = { stalls, shufflesInputs: true, ...(ignoredRules.length > 0 && { ignoredRules }) };
  const pool = openPool(simulator, search, signal);
  const results: SeedResult[] = [];
  const remedy = (): string =>
    `To try more seeds: ${store.verifyCommand(`--stage search --for 5m --seed ${firstSeed + results.length}`, ...expectedFlag(context))}`;

  function report(
    plan: Plan,
    first: SeedResult,
    { passed, inconclusive }: SearchEvidence,
  ): ReturnType<SeedRun['report']> {
    const { seed, verdict } = first;
    onProgress?.(`explaining seed ${seed}`);
    const totals = `${countOf(passed, 'seed')} passed, ${inconclusive.length} inconclusive`;
    const notes = verdict === 'fail' ? [] : [`${totals}. This report shows seed ${seed}. ${remedy()}`];
    const fixed =
      replay === undefined ? undefined : { runId: `seed-${seed}`, replay: `${replay}/seed-${seed}` };
    const info = searchInfo(simulator, firstSeed, results);
    return simulatedRunStage(simulation, context, plan, {
      mode,
      shrink,
      ...(verdict === 'fail' &&
        hasFailure &&
        search.shrink === undefined && { shrunkScenario: { reason: 'an earlier stage has failed too' } }),
      notes,
      fixed,
      first,
      search: info,
    });
  }

  return {
    ...pool,
    firstSeed,
    ms: searchMs('virtual', context, search),
    runsMin: hasFailure || search.ms !== undefined ? 1 : seedsMin,
    requiresEach: true,
    async run(seed, slot) {
      const plan = searchPlan(simulator.planLimits(seed), seed, search.shape);
      const result = await pool.run(slot, { plan, mode, expected });
      if (result === undefined) return undefined;
      results.push(result);
      onProgress?.(countOf(results.length, 'seed'));
      return { ...result, examined: { simulatedRuns: 1 }, report: (tally) => report(plan, result, tally) };
    },
    annotate: (result) => ({
      ...withUnreached(result, searchInfo(simulator, firstSeed, results), remedy()),
      ...(ignoredRules.length > 0 && {
        summary: `${countOf(results.length, 'seed')} showed no other failure`,
      }),
    }),
  };
}

function searchInfo(
  { blocks = [] }: Simulator,
  firstSeed: number,
  results: readonly SeedResult[],
): SearchInfo {
  const unreached = blocks
    .filter((_, at) => results.every(({ blockCounts }) => blockCounts?.[at] === 0))
    .map(({ file, line, endLine }) => ({ file, from: line, to: endLine }))
    .toSorted((a, b) => a.file.localeCompare(b.file) || a.from - b.from);
  return {
    firstSeed,
    runs: results.length,
    inconclusive: results.filter(({ verdict }) => verdict === 'undecided').length,
    blocks: blocks.length,
    ...(blocks.length > 0 && results.every(({ verdict }) => verdict !== 'fail') && { unreached }),
  };
}

function withUnreached(
  result: StageResult<SearchEvidence>,
  search: SearchInfo,
  remedy: string,
): StageResult<SearchEvidence> {
  const { unreached = [], blocks } = search;
  if (unreached.length === 0) return result;
  const reason = `no seed reached ${unreached.length} of the ${blocks} blocks of your code`;
  return {
    ...result,
    checks: [...result.checks, ...skippedStage('search', 'no-evidence', { reason, remedy }).checks],
    notes: [`The search did not reach ${describeUnreached(search)}`],
  };
}
