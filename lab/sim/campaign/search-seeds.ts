/** Simulates consecutive seeds on all worker threads, until a run fails. The defaults are those of `verify`. */
import { seedMax } from '../../formats/plan/generate/generate-plan.ts';
import type { SearchInfo } from '../../results/report/search-info.ts';
import type { CoursePlanOptions } from '../raftgo/course-plan.ts';
import { searchPlan, type SeedResult, type SearchTask } from '../search/search-seed.ts';
import type { SearchProgram } from '../search/subject.ts';
import { Workers, type CampaignOptions } from './workers.ts';

export interface SearchOptions
  extends
    Pick<CampaignOptions, 'firstSeed' | 'workers' | 'signal'>,
    Omit<CoursePlanOptions, 'seed'>,
    Pick<SearchTask, 'stalls' | 'ignoredRules' | 'expected'> {
  /** The most seeds to run. */
  readonly seeds?: number | undefined;
  /** Called before each run except the first. Once it returns true, no further run starts. */
  readonly isTimeUp: () => boolean;
  readonly onRun?: (result: SeedResult) => void;
}

export interface SearchResult {
  /**
   * The run to report: the lowest seed among those with the most severe verdict. Undefined if the search was
   * interrupted before any run ended.
   */
  readonly worst: SeedResult | undefined;
  readonly info: SearchInfo;
}

const bySeverity = ['fail', 'error', 'undecided', 'pass'] as const;

export async function searchSeeds(program: SearchProgram, options: SearchOptions): Promise<SearchResult> {
  const { firstSeed, stalls, ignoredRules, expected, isTimeUp, onRun } = options;
  const { nodes, durationMs, rate, kinds, features, readOnly, judgedBy } = options;
  const seeds = Math.min(options.seeds ?? Infinity, seedMax + 1 - firstSeed);
  function* tasks(): Generator<SearchTask> {
    for (let seed = firstSeed; seed < firstSeed + seeds && (seed === firstSeed || !isTimeUp()); seed += 1)
      yield {
        seed,
        program,
        plan: searchPlan(program, { seed, nodes, durationMs, rate, kinds, features, readOnly, judgedBy }),
        stalls,
        ignoredRules,
        expected,
      };
  }
  const results: SeedResult[] = [];
  await using workers = new Workers({ workers: options.workers, signal: options.signal }, seeds);
  await workers.search(tasks(), (result) => {
    results.push(result);
    onRun?.(result);
    return result.verdict === 'fail' || result.verdict === 'error';
  });
  return summarizeSearch(program, firstSeed, results);
}

function summarizeSearch(
  program: SearchProgram,
  firstSeed: number,
  results: readonly SeedResult[],
): SearchResult {
  const [worst] = results.toSorted(
    (a, b) => bySeverity.indexOf(a.verdict) - bySeverity.indexOf(b.verdict) || a.seed - b.seed,
  );
  const blocks = 'blocks' in program ? program.blocks : [];
  const unreached = blocks
    .filter((_, at) => results.every(({ blockCounts }) => blockCounts?.[at] === 0))
    .map(({ file, line, endLine }) => ({ file, from: line, to: endLine }))
    .toSorted((a, b) => a.file.localeCompare(b.file) || a.from - b.from);
  return {
    worst,
    info: {
      firstSeed,
      runs: results.length,
      inconclusive: results.filter(({ verdict }) => verdict === 'undecided').length,
      blocks: blocks.length,
      ...(worst?.verdict !== 'fail' && blocks.length > 0 && { unreached }),
    },
  };
}
