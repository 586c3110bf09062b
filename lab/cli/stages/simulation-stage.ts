/** The stage `simulation`: a short search of `raft-lab sim --course` for a seed that makes a raft.go fail. */
import { availableParallelism } from 'node:os';
import { searchSeeds } from '../../sim/campaign/search-seeds.ts';
import { courseDefaults, courseKinds, generateCoursePlan } from '../../sim/course/course-plan.ts';
import { explainCourseRun } from '../../sim/course-search/explain-course-run.ts';
import { LabError } from '../../support/lab-error.ts';
import { seedMax } from '../option-values.ts';
import { recordVerdict } from '../report.ts';
import { simCommand } from '../sim-course-run.ts';
import { runStageResult } from './run-result.ts';
import { countOf, skippedStage, type ShowProgress, type StageContext, type StageResult } from './stage.ts';

const searchMs = { normal: 20_000, thorough: 180_000 };
/** On a slow or busy machine, the search takes longer, so that a pass still means something. */
const seedsMin = 10;

export async function runSimulationStage(
  { simulated, out, isThorough, signal }: StageContext,
  showProgress: ShowProgress,
  firstSeed = 1,
): Promise<StageResult> {
  if (!('program' in simulated)) return skippedStage('simulation', simulated);
  const endMs = performance.now() + searchMs[isThorough ? 'thorough' : 'normal'];
  let runs = 0;
  const { worst, info: search } = await searchSeeds(simulated.program, {
    ...courseDefaults,
    kinds: courseKinds,
    stalls: 'all',
    signal,
    firstSeed,
    seeds: seedMax + 1 - firstSeed,
    workers: availableParallelism(),
    isTimeUp: () => performance.now() >= endMs && runs >= seedsMin,
    onRun: () => showProgress(countOf((runs += 1), 'seed')),
  });
  if (worst === undefined || (signal.aborted && worst.verdict !== 'fail'))
    throw new LabError('interrupted', 'interrupted during the search of seeds');
  const { seed, verdict } = worst;
  const command = simCommand(simulated.choice);
  if (verdict === 'pass') {
    const reason = `no seed reached ${search.unreached?.length} of the ${search.blocks} blocks of your code`;
    const remedy = `For a longer search that lists them: ${command}`;
    const notTested = search.unreached?.length === 0 ? [] : [{ what: 'simulation', reason, remedy }];
    return { outcome: 'passed', exitCode: 0, summary: `${countOf(search.runs, 'seed')} passed`, notTested };
  }
  showProgress(`explaining seed ${seed}`);
  const { run, info } = await explainCourseRun(simulated, generateCoursePlan({ seed }), {
    stalls: true,
    shrink: true,
    out,
    replay: `${command} --seed ${seed}`,
    signal,
    search,
    first: worst,
  });
  return runStageResult(await recordVerdict(run, { judgement: run.judgement, info }), seed);
}
