/** The stage `simulation`: a short search of `raft-lab sim --course` for a seed that makes a raft.go fail. */
import { availableParallelism } from 'node:os';
import { commandFor, nodeSpec } from '../cluster/node-spec.ts';
import { seedMax } from '../formats/plan/generate/generate-plan.ts';
import { searchSeeds } from '../sim/campaign/search-seeds.ts';
import { explainCourseRun } from '../sim/course-search/explain-course-run.ts';
import type { BuiltCourse } from '../sim/course/build-for-simulator.ts';
import { courseDefaults, courseKinds, generateCoursePlan } from '../sim/course/course-plan.ts';
import { checkRun } from './check-run.ts';
import { countOf, skippedStage, type StageResult } from './result.ts';
import { interrupted, type StageContext } from './stage.ts';

const name = 'simulation';
const searchMs = { normal: 20_000, thorough: 180_000 };
/** On a slow or busy machine, the search takes longer, so that a pass still means something. */
const seedsMin = 10;

export async function simulationStage(
  course: BuiltCourse,
  { out, isThorough, signal, logLine, onProgress, findings = [] }: StageContext,
  firstSeed = 1,
): Promise<StageResult> {
  const endMs = performance.now() + searchMs[isThorough === true ? 'thorough' : 'normal'];
  const ignoredRules = findings.flatMap(({ harmlessRule }) => harmlessRule ?? []);
  // A second vote is reported under the other rule if the node has restarted since the first.
  if (ignoredRules.includes('one-vote-a-term')) ignoredRules.push('votes-remembered');
  // The user is waiting for a bug that is known already, and a failed seed probably shows the same one.
  const hasBug = findings.some(({ severity }) => severity !== 'harmless');
  let runs = 0;
  const { worst, info: search } = await searchSeeds(course.program, {
    ...courseDefaults,
    kinds: courseKinds,
    stalls: 'all',
    ignoredRules,
    signal,
    firstSeed,
    seeds: seedMax + 1 - firstSeed,
    workers: availableParallelism(),
    isTimeUp: () => performance.now() >= endMs && (hasBug || runs >= seedsMin),
    onRun() {
      runs += 1;
      onProgress?.(countOf(runs, 'seed'));
    },
  });
  if (worst === undefined || (signal.aborted && worst.verdict !== 'fail'))
    throw interrupted('during the search of seeds');
  const { seed, verdict } = worst;
  const command = commandFor('sim', nodeSpec(course.choice));
  if (verdict === 'pass') {
    const reason = `no seed reached ${search.unreached?.length} of the ${search.blocks} blocks of your code`;
    const remedy = `For a longer search that lists them: ${command}`;
    const unreached =
      search.unreached?.length === 0 ? [] : skippedStage(name, 'no-evidence', { reason, remedy }).checks;
    const summary = `${countOf(search.runs, 'seed')} ${ignoredRules.length === 0 ? 'passed' : 'showed no other bug'}`;
    return { checks: [{ name: 'seeds', outcome: 'passed' }, ...unreached], summary, evidence: search };
  }
  onProgress?.(`explaining seed ${seed}`);
  const { run, info } = await explainCourseRun(course, generateCoursePlan({ seed }), {
    stalls: true,
    ignoredRules,
    shrink: !hasBug,
    out,
    replay: `${command} --seed ${seed}`,
    signal,
    search,
    first: worst,
  });
  return checkRun(run, info, { logLine }, run.judgement);
}
