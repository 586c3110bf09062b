/** What teaching offers to the entry points. Each function loads only the modules that it needs. */
import type { NodeSpec } from '../cluster/node-spec.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import type { BuildOptions } from '../hosts/project/build-runnable.ts';
import type { Simulator } from '../sim/index.ts';
import type { SuiteTests } from '../stages/suite.ts';
import type { Simulate } from '../stages/testbed/node-kind.ts';
import type * as replay from './grade/confined-replay.ts';
import type * as laterLab from './stages/later-lab.ts';
import type { StageGroups } from '../stages/run-stages.ts';
import type { Testbed } from '../stages/testbed/testbed.ts';
import { serviceAt } from './raftgo/service-folder.ts';

export { isLaterLab } from './raftgo/later-labs.ts';
export { findCandidates, findDockerfiles, type Candidate } from './sources/candidates.ts';

export async function buildCourse(spec: NodeSpec, options: BuildOptions): Promise<BuiltNode> {
  if (spec.program.kind !== 'course') throw new TypeError('this is not course code');
  return (await import('./raftgo/course-node.ts')).buildCourseNode(spec, spec.program, options);
}

export const simulateCourse: Simulate<Simulator> = async (...args) =>
  (await import('./stages/simulate-course.ts')).simulateCourse(...args);

export const simulateGuest: Simulate<Simulator> = async (...args) =>
  (await import('./stages/simulate-guest.ts')).simulateGuest(...args);

export const confinedNode: typeof replay.confinedNode = async (...args) =>
  (await import('./grade/confined-replay.ts')).confinedNode(...args);

/** The Go tests that come with a course's code. */
export const courseTests: SuiteTests = {
  open: ({ testbed, request }) => ({
    async run(_, context, firstSeed) {
      const { program, env } = testbed.node.spec;
      if (program.kind !== 'course') throw new TypeError('this is not course code');
      const { requestedCourseTests } = await import('./stages/course-tests-stage.ts');
      return requestedCourseTests({ course: program.folder, env }, context, request, { firstSeed });
    },
  }),
};

/** The labs of a course that follow Raft. */
export const laterLabs = (): Promise<typeof laterLab> => import('./stages/later-lab.ts');

/** Returns the tests that grade these parts of the node's default rubric, such as `election,replication`. */
export async function stagesOfParts(testbed: Testbed<Simulator>, parts: string): Promise<StageGroups> {
  const { rubricStages } = await import('./grade/rubric-tests/verify-stages.ts');
  const { rubricFor } = await import('./grade/rubric/read-rubric.ts');
  const { withParts } = await import('./grade/rubric/rubric.ts');
  return rubricStages(testbed, withParts(await rubricFor(testbed.node.spec), parts), { isSelected: true });
}

/** Returns the testbed of a key-value service, or undefined if the node is none. */
export async function serviceTestbed(
  spec: NodeSpec,
  signal: AbortSignal,
): Promise<Testbed<Simulator> | undefined> {
  const course = spec.program.kind === 'course' ? await serviceAt(spec.program.folder) : undefined;
  return course && (await import('./stages/service-testbed.ts')).buildServiceTestbed(spec, course, signal);
}
