/** A student has no skeleton, so `verify` runs the Go tests in the student's repository in place of the skeleton's. */
import type { NodeSpec } from '../../../cluster/node-spec.ts';
import type { StageGroups } from '../../../stages/run-stages.ts';
import type { Stage } from '../../../stages/stage.ts';
import { readCourseFolder } from '../../raftgo/course-folder.ts';
import { patternOfParts } from '../../raftgo/go-test/skeleton.ts';
import { courseTestsStage, gradedRuns } from '../../stages/course-tests-stage.ts';
import { letterOf } from '../rubric/chosen-rubric.ts';
import type { Rubric } from '../rubric/rubric.ts';

export async function ownCourseTests({ program, env }: NodeSpec, { parts }: Rubric): Promise<StageGroups> {
  const letters = [...new Set(parts.flatMap(({ name }) => letterOf(name) ?? []))];
  if (program.kind !== 'course' || letters.length === 0 || !parts.some(({ scenarios }) => scenarios))
    return [];
  const pattern = patternOfParts((await readCourseFolder(program.folder)).skeleton, letters);
  const run: Stage['run'] = (context) =>
    courseTestsStage(
      { course: program.folder, env },
      { ...context, stopsAtFailure: false },
      { ...gradedRuns, pattern },
    );
  return [[{ name: 'course-tests', isVirtual: true, run }]];
}
