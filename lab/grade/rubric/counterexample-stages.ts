/** Adds what else decides a grade to the stages of `verify --part` and `verify --rubric`. */
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { patternOfParts } from '../../raftgo/go-test/skeleton.ts';
import { counterexampleStage } from '../../stages/counterexamples/counterexample-stage.ts';
import { ownProgramIn, stageName, testsNamed } from '../../stages/counterexamples/select-tests.ts';
import { courseTestsStage } from '../../stages/course-tests-stage.ts';
import { gradedRuns } from '../../stages/course-tests/decide-tests.ts';
import type { StageGroups } from '../../stages/run-stages.ts';
import type { Stage } from '../../stages/stage.ts';
import { clockFor, type Testbed } from '../../stages/testbed/testbed.ts';
import { letterOf } from './chosen-rubric.ts';
import { counterexampleNames } from './counterexample-names.ts';
import type { Rubric } from './rubric.ts';

/** @param only the names of the parts. By default, all. */
export async function withCounterexamples(
  testbed: Testbed,
  rubric: Rubric,
  only: readonly string[] | undefined,
  ofItems: StageGroups,
): Promise<StageGroups> {
  const parts = rubric.parts.filter(({ name }) => only?.includes(name) ?? true);
  const tests = testsNamed(parts.flatMap((part) => counterexampleNames({ parts }, part)));
  if (
    tests.length === 0 ||
    clockFor(testbed, { kind: 'case' }) !== 'virtual' ||
    'reason' in ownProgramIn(testbed)
  )
    return ofItems;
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
  return [...stages.map((stage) => [stage]), ...ofItems].map((group) =>
    group.map((stage) => ({ ...stage, isVirtual: true })),
  );
}
