/** Searches for the rare bugs of the sample solution. */
import { join } from 'node:path';
import { searchPlan } from '../../../lab/formats/plan/generate/plan-shape.ts';
import { buildCourseWasm } from '../../../lab/teach/raftgo/build-wasm.ts';
import { describeWithWasm } from '../../../lab/teach/raftgo/testing/test-with-wasm.ts';
import { loadGoProgram } from '../../../lab/teach/sim/go/go-program.ts';
import { explainFailure } from '../../../lab/teach/sim/simulator/explain-failure.ts';
import { simulateProgram } from '../../../lab/teach/sim/program/simulate-program.ts';
import { coursePlanLimits } from '../../../lab/teach/sim/simulator/go-simulator.ts';
import { leadsToLine, type RareBugName } from '../../mit/bugs.ts';
import { writeSolution } from '../../mit/write-solution.ts';

export const describeWithGo: ReturnType<typeof describeWithWasm> = describeWithWasm();

/** A seed that exposes each bug with the Go version of CI. */
const knownSeeds: Readonly<Record<RareBugName, number>> = {
  'goroutine-uses-current-term': 3,
  'heartbeat-uses-current-term': 5,
  'counts-stale-entries': 3,
  'entries-overtake-snapshot': 3,
  'truncates-at-absolute-index': 1,
  'forgets-vote-in-term': 5,
  'returns-with-lock': 2,
  'blocks-with-lock': 1,
  'shares-entries': 2,
};
/** Another version of Go, or a change of the simulator, gives each seed another run. The test then tries this many. */
export const seedsMax = 150;

/** Returns the bug's folder, and the first seed from the known one whose failure leads to the bug's line. */
export async function search(
  directory: string,
  bug: RareBugName,
): Promise<{ course: string; seed: number | undefined }> {
  const course = await writeSolution(join(directory, bug), { bug });
  const program = loadGoProgram(await buildCourseWasm(course));
  for (let seed = knownSeeds[bug]; seed < knownSeeds[bug] + seedsMax; seed += 1) {
    const plan = searchPlan(coursePlanLimits, seed);
    // Stacks are slow to record, so any other seed must first fail without them.
    if (seed !== knownSeeds[bug] && (await simulateProgram(program, { plan })).judgement.verdict !== 'fail')
      continue;
    const run = await simulateProgram(program, { plan, recordsStacks: true });
    if (leadsToLine(await explainFailure(program, run, { shrinks: false }), bug)) return { course, seed };
  }
  return { course, seed: undefined };
}
