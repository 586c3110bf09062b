/** Adds what else decides a grade to the stages of `verify --part` and `verify --rubric`. */
import { loadPlan } from '../../../legacy/graded-plans/load-plan.ts';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { patternOfParts } from '../../raftgo/go-test/skeleton.ts';
import type { Simulator } from '../../../sim/simulator/simulator.ts';
import { counterexampleStage } from '../../../sim/stages/counterexample-stage.ts';
import { stageName, testsNamed } from '../../../sim/stages/select-tests.ts';
import { courseTestsStage } from '../../stages/course-tests-stage.ts';
import { gradedRuns } from '../../stages/course-tests/decide-tests.ts';
import type { StageGroups } from '../../../stages/run-stages.ts';
import { selectionStage } from '../../stages/selection-stage.ts';
import { selectionOf } from '../../stages/selection.ts';
import type { Stage } from '../../../stages/stage.ts';
import { ownCodeSimulator } from '../../../stages/testbed/testbed.ts';
import type { SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import { letterOf } from './chosen-rubric.ts';
import { counterexampleNames } from './counterexample-names.ts';
import { fittedSearch, type Part, type Rubric } from './rubric.ts';
import { featuresOf } from '../../../sim/counterexamples/features.ts';
import { isStarter } from '../../../cluster/node-spec.ts';

/** @param only the names of the parts. By default, all. */
export async function gradedStages(
  testbed: SimTestbed,
  rubric: Rubric,
  only: readonly string[] | undefined,
  ofItems: StageGroups,
): Promise<StageGroups> {
  const parts = rubric.parts.filter(({ name }) => only?.includes(name) ?? true);
  const tests = testsNamed(parts.flatMap((part) => counterexampleNames({ parts }, part)));
  const simulator = ownCodeSimulator(testbed);
  if (simulator === undefined) return ofItems;
  const searches = isStarter(testbed.node.spec) ? searchStages(testbed, simulator, parts) : [];
  if (tests.length === 0) return [...ofItems, ...searches];
  const stages: Stage[] = [
    { name: stageName, run: (context) => counterexampleStage(testbed, context, tests) },
  ];
  const { program, env } = testbed.node.spec;
  const letters = parts.flatMap(({ name }) => letterOf(name) ?? []);
  if (program.kind === 'course' && letters.length > 0) {
    const pattern = patternOfParts((await readCourseFolder(program.folder)).skeleton, letters);
    stages.push({
      name: 'course-tests',
      run: (context) =>
        courseTestsStage(
          { course: program.folder, env },
          { ...context, stopsAtFailure: false },
          { ...gradedRuns, pattern },
        ),
    });
  }
  // The items' test cases name the rule and the line, so they run after a failure too.
  const groups = [...stages.map((stage) => [stage]), ...ofItems];
  return [...groups.map((group) => group.map((stage) => ({ ...stage, isVirtual: true }))), ...searches];
}

/** The search and the heavy load of the last part that a starter implements. */
function searchStages(testbed: SimTestbed, simulator: Simulator, parts: readonly Part[]): StageGroups {
  if (parts.every(({ search }) => search === undefined)) return [];
  const name = 'search';
  const run: Stage['run'] = async (context) => {
    const features = await featuresOf(simulator);
    const last = parts.findLast(
      ({ search, needs }) => search && needs.every((need) => features.includes(need)),
    );
    const { seeds, clusterRuns, ...shape } = fittedSearch(
      last?.search ?? { seeds: 0, clusterRuns: 0 },
      features,
    );
    const plans = Array.from({ length: clusterRuns }, (_, at) => ({
      plan: loadPlan(shape, at + 1),
      name: 'load',
      checkName: 'load',
    }));
    return selectionStage(testbed)(
      context,
      selectionOf({ plans, ...(seeds > 0 && { search: { seeds, shape } }) }),
      { name },
    );
  };
  return [[{ name, run }]];
}
