/** Simulates a student's code with consecutive seeds on all worker threads, until a run fails. */
import type { FaultKind } from '../../formats/plan/plan.ts';
import type { SearchInfo } from '../../results/report/search-info.ts';
import { Workers, type CampaignOptions } from '../campaign/workers.ts';
import { generateCoursePlan } from '../course/course-plan.ts';
import type { CourseProgram } from '../course/course-program.ts';
import type { CourseSeedResult, CourseTask } from '../course-search/course-seed.ts';

export interface SearchOptions extends Omit<CampaignOptions, 'mutant' | 'variant' | 'logLine'> {
  /** The kinds of fault that the plans may contain. */
  readonly kinds: readonly FaultKind[];
  readonly stalls: 'all' | 'none';
  readonly ignoredRules?: CourseTask['ignoredRules'];
  /** Called before each run except the first. Once it returns true, no further run starts. */
  readonly isTimeUp: () => boolean;
  readonly onRun?: (result: CourseSeedResult) => void;
}

export interface SearchResult {
  /**
   * The run to report: the lowest seed among those with the most severe verdict. Undefined if the search was
   * interrupted before any run ended.
   */
  readonly worst: CourseSeedResult | undefined;
  readonly info: SearchInfo;
}

const bySeverity = ['fail', 'error', 'undecided', 'pass'] as const;

export async function searchSeeds(program: CourseProgram, options: SearchOptions): Promise<SearchResult> {
  const { firstSeed, seeds, nodes, durationMs, rate, kinds, stalls, ignoredRules, isTimeUp, onRun } = options;
  function* tasks(): Generator<CourseTask> {
    for (let seed = firstSeed; seed < firstSeed + seeds && (seed === firstSeed || !isTimeUp()); seed += 1)
      yield {
        seed,
        program,
        plan: generateCoursePlan({ seed, nodes, durationMs, rate, kinds }),
        stalls,
        ignoredRules,
      };
  }
  const results: CourseSeedResult[] = [];
  await using workers = new Workers(options, seeds);
  await workers.simulateCourse(tasks(), (result) => {
    results.push(result);
    onRun?.(result);
    return result.verdict === 'fail' || result.verdict === 'error';
  });
  return summarizeSearch(program, firstSeed, results);
}

function summarizeSearch(
  { blocks }: Pick<CourseProgram, 'blocks'>,
  firstSeed: number,
  results: readonly CourseSeedResult[],
): SearchResult {
  const [worst] = results.toSorted(
    (a, b) => bySeverity.indexOf(a.verdict) - bySeverity.indexOf(b.verdict) || a.seed - b.seed,
  );
  const unreached = blocks
    .filter((_, at) => results.every(({ blockCounts }) => blockCounts[at] === 0))
    .map(({ file, line, endLine }) => ({ file, from: line, to: endLine }))
    .toSorted((a, b) => a.file.localeCompare(b.file) || a.from - b.from);
  return {
    worst,
    info: {
      firstSeed,
      runs: results.length,
      inconclusive: results.filter(({ verdict }) => verdict === 'undecided').length,
      blocks: blocks.length,
      ...(worst?.verdict !== 'fail' && { unreached }),
    },
  };
}
