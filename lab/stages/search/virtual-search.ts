/** The search in virtual time. */
import { availableParallelism } from 'node:os';
import type { RaftRuleName } from '../../check/rules/rules.ts';
import { commandFor } from '../../cluster/node-spec.ts';
import { describeUnreached, type SearchInfo } from '../../results/report/search-info.ts';
import { searchSeeds } from '../../sim/campaign/search-seeds.ts';
import type { CoursePlanOptions } from '../../sim/raftgo/course-plan.ts';
import { searchPlan } from '../../sim/search/search-seed.ts';
import { programOf, specOf, type SearchSubject } from '../../sim/search/subject.ts';
import { countOf, skippedStage } from '../result.ts';
import { expectedFlag, interrupted, type StageContext } from '../stage.ts';
import { searchMs, type SearchBudget } from './budget.ts';
import { simulatedRunStage, type SimulatedRunOptions } from './simulated-run.ts';
import { addRun, concludeSearch, decidedBy, emptyTally, type SearchResult } from './tally.ts';

/** On a slow or busy machine, the default search takes longer, so that a pass still means something. */
const seedsMin = 10;

interface VirtualSearchOptions
  extends SearchBudget, Partial<Pick<SimulatedRunOptions, 'stalls' | 'shrink' | 'onDigest'>> {
  /** The most seeds to run. */
  readonly seeds?: number | undefined;
  readonly workers?: number;
  /** What all plans have in common. The seed chooses the rest. */
  readonly shape?: Omit<CoursePlanOptions, 'seed'>;
  /** Whether the first run is stored if all have passed. */
  readonly storesPass?: boolean;
}

/** The machine's load cannot affect a simulated run, so a single inconclusive one makes the search inconclusive. */
export async function searchInVirtualTime(
  subject: SearchSubject,
  context: StageContext,
  options: VirtualSearchOptions,
): Promise<SearchResult> {
  const { signal, expected, onProgress, findings = [] } = context;
  // The user is waiting for a failure that is known already, so the search is not prolonged.
  const hasFailure = findings.some(({ severity }) => severity !== 'harmless');
  const { ms, firstSeed = 1, shape, stalls = true, shrink = !hasFailure, onDigest } = options;
  const program = programOf(subject);
  const ignoredRules = harmlessRules(context);
  const endMs = performance.now() + searchMs('virtual', context, options);
  let [tally, runs] = [emptyTally, 0];
  const { worst, info: search } = await searchSeeds(program, {
    ...shape,
    expected,
    ignoredRules,
    signal,
    firstSeed,
    seeds: options.seeds,
    stalls: stalls ? 'all' : 'none',
    workers: options.workers ?? availableParallelism(),
    isTimeUp: () => performance.now() >= endMs && (hasFailure || ms !== undefined || runs >= seedsMin),
    onRun(run) {
      runs += 1;
      if (run.verdict !== 'fail') tally = addRun(tally, { ...run, examined: { simulatedRuns: 1 } });
      onProgress?.(countOf(runs, 'seed'));
    },
  });
  const survivesAbort = worst?.verdict === 'fail' || (worst?.verdict === 'pass' && ms !== undefined);
  if (worst === undefined || (signal.aborted && !survivesAbort))
    throw interrupted('during the search of seeds');
  const { seed, verdict } = worst;
  const further = `--stage search --for 5m --seed ${firstSeed + runs}`;
  const remedy = `To try more seeds: ${commandFor('verify', specOf(subject), further, ...expectedFlag(context))}`;
  if (verdict === 'pass' && (options.storesPass !== true || signal.aborted)) {
    const result = withUnreached(concludeSearch(tally), search, remedy);
    return ignoredRules.length === 0
      ? result
      : { ...result, summary: `${countOf(runs, 'seed')} showed no other failure` };
  }
  onProgress?.(`explaining seed ${seed}`);
  const totals = `${countOf(tally.passed, 'seed')} passed and ${tally.inconclusive.length} were inconclusive`;
  const notes = verdict === 'fail' ? [] : [`${totals}. This report shows seed ${seed}. ${remedy}`];
  const plan = searchPlan(program, { ...shape, seed });
  const settings = { stalls, shrink, ignoredRules, search, notes, onDigest, first: worst };
  return decidedBy(await simulatedRunStage(subject, context, plan, settings), tally);
}

/** Returns the rules that the search goes on past, because an earlier stage has shown their violation to be harmless. */
export function harmlessRules({ findings = [] }: Pick<StageContext, 'findings'>): RaftRuleName[] {
  const rules = findings.flatMap(({ harmlessRule }) => harmlessRule ?? []);
  // A second vote is reported under the other rule if the node has restarted since the first.
  return rules.includes('one-vote-a-term') ? [...rules, 'votes-remembered'] : rules;
}

function withUnreached(result: SearchResult, search: SearchInfo, remedy: string): SearchResult {
  const { unreached = [], blocks } = search;
  if (unreached.length === 0) return result;
  const reason = `no seed reached ${unreached.length} of the ${blocks} blocks of your code`;
  return {
    ...result,
    checks: [...result.checks, ...skippedStage('search', 'no-evidence', { reason, remedy }).checks],
    notes: [`The search did not reach ${describeUnreached(search)}`],
  };
}
