/** Runs the checkpoints on a built node, and writes their reports. */
import { isGuest } from '../sim/guest/guest.ts';
import { selectionStage, type SelectionOptions } from '../stages/selection/selection-stage.ts';
import { isStarter, type BothClocks } from '../stages/verify.ts';
import { jobAttemptsMax } from '../support/overload.ts';
import { checkpointCases } from './checkpoint-cases.ts';
import { checkpointsWith, type Checkpoints } from './checkpoint.ts';

export function checkpointsOf({ node, course }: BothClocks): Checkpoints {
  const run = selectionStage(node);
  // A failed run is not shrunk, because that would use the test cases of later steps.
  const options: SelectionOptions = {
    name: 'features',
    isCoursework: true,
    inVirtualTime: true,
    attempts: jobAttemptsMax,
    runCases: (context, cases, features) =>
      checkpointCases(node, isStarter(node.spec) ? { ...context, starter: { features } } : context, cases),
  };
  return checkpointsWith({
    guest: 'program' in course && isGuest(course.program) ? course.program : undefined,
    select: (context, selection) => run(context, selection, options),
    async search(context, program, seeds, shape) {
      const { searchInVirtualTime } = await import('../stages/search/virtual-search.ts');
      return searchInVirtualTime({ node, program }, context, { seeds, ms: Infinity, shape });
    },
  });
}
