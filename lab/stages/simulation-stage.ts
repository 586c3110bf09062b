/** The stage `simulation`: a short search in virtual time for a seed that makes the node fail. */
import { availableParallelism } from 'node:os';
import type { SearchInfo } from '../results/report/search-info.ts';
import { searchSeeds } from '../sim/campaign/search-seeds.ts';
import { explainRun } from '../sim/search/explain-run.ts';
import { searchPlan } from '../sim/search/search-seed.ts';
import { programOf, searchCommand, type SearchSubject } from '../sim/search/subject.ts';
import { checkRun, type CheckedRun } from './check-run.ts';
import { countOf, skippedStage, type StageResult } from './result.ts';
import { interrupted, type StageContext } from './stage.ts';

const name = 'simulation';
export const defaultSearchMs = { normal: 20_000, thorough: 180_000 };
/** On a slow or busy machine, the default search takes longer, so that a pass still means something. */
const seedsMin = 10;

interface SimulationOptions {
  readonly firstSeed?: number | undefined;
  /** A search of a given duration may also be ended by the signal. */
  readonly searchMs?: number | undefined;
}

export async function simulationStage(
  subject: SearchSubject,
  { out, isThorough, signal, expected, logLine, onProgress, findings = [] }: StageContext,
  { firstSeed = 1, searchMs }: SimulationOptions = {},
): Promise<StageResult<{ readonly search: SearchInfo } & Partial<CheckedRun>>> {
  const program = programOf(subject);
  const endMs =
    performance.now() + (searchMs ?? defaultSearchMs[isThorough === true ? 'thorough' : 'normal']);
  const ignoredRules = findings.flatMap(({ harmlessRule }) => harmlessRule ?? []);
  // A second vote is reported under the other rule if the node has restarted since the first.
  if (ignoredRules.includes('one-vote-a-term')) ignoredRules.push('votes-remembered');
  // The user is waiting for a bug that is known already, and a failed seed probably shows the same one.
  const hasBug = findings.some(({ severity }) => severity !== 'harmless');
  let runs = 0;
  const { worst, info: search } = await searchSeeds(program, {
    expected,
    ignoredRules,
    signal,
    firstSeed,
    workers: availableParallelism(),
    isTimeUp: () => performance.now() >= endMs && (hasBug || searchMs !== undefined || runs >= seedsMin),
    onRun() {
      runs += 1;
      onProgress?.(countOf(runs, 'seed'));
    },
  });
  const survivesAbort = worst?.verdict === 'fail' || (worst?.verdict === 'pass' && searchMs !== undefined);
  if (worst === undefined || (signal.aborted && !survivesAbort))
    throw interrupted('during the search of seeds');
  const { seed, verdict } = worst;
  if (verdict === 'pass') {
    const reason = `no seed reached ${search.unreached?.length} of the ${search.blocks} blocks of your code`;
    const remedy = `For a longer search that lists them: ${searchCommand(subject)}`;
    const unreached =
      (search.unreached ?? []).length === 0
        ? []
        : skippedStage(name, 'no-evidence', { reason, remedy }).checks;
    const summary = `${countOf(search.runs, 'seed')} ${ignoredRules.length === 0 ? 'passed' : 'showed no other bug'}`;
    return { checks: [{ name: 'seeds', outcome: 'passed' }, ...unreached], summary, evidence: { search } };
  }
  onProgress?.(
    verdict === 'fail' && !hasBug
      ? `shrinking the failure of seed ${seed}; Ctrl-C shows it now`
      : `explaining seed ${seed}`,
  );
  const { run, info } = await explainRun(subject, searchPlan(program, { seed }), {
    stalls: true,
    ignoredRules,
    shrink: !hasBug,
    out,
    expected,
    signal,
    search,
    first: worst,
  });
  const checked = await checkRun(run, info, { expected, logLine }, run.judgement);
  return { ...checked, evidence: { ...checked.evidence, search } };
}
