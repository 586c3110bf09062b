/** The suites of `verify`. A suite of another part is loaded only if it applies to the node, or the user names it. */
import type { NodeSpec } from '../cluster/node-spec.ts';
import type { Simulator } from '../sim/index.ts';
import { clusterSuite } from '../stages/cluster-suite.ts';
import { withSavedFailures } from '../stages/last-failure.ts';
import type { StageGroups } from '../stages/run-stages.ts';
import { resolveRequest, standardStages, type ResolvedRequest } from '../stages/standard-stages.ts';
import type { StageRequest, Suite } from '../stages/suite.ts';
import { clockFor, ownCodeSimulator, type LocalTestbed } from '../stages/testbed/testbed.ts';
import type { Skip } from '../support/check-outcome.ts';

const noCourse: Skip = {
  reason: "only a solution for MIT's course or TinyKV has such tests",
  remedy: 'Name the folder of its raft.go.',
};

const isCourse = ({ node }: LocalTestbed): boolean => node.spec.program.kind === 'course';

/** The test cases take every name of `--only` that is left, and reject those that they do not know. */
const suites: readonly Suite<Simulator>[] = [
  { stages: ['api'], load: async () => (await import('../conformance/api/index.ts')).apiChecks },
  {
    stages: ['scenarios'],
    isDefault: (testbed) =>
      ownCodeSimulator(testbed) !== undefined || clockFor(testbed, { kind: 'case' }) === 'real',
    load: async () => (await import('../sim/index.ts')).scenarios(),
  },
  {
    stages: ['conformance', 'crash-points'],
    whyNot: ({ noFakePeers }, { only }) => (only === undefined ? noFakePeers : undefined),
    load: async () => (await import('../conformance/index.ts')).testCases,
  },
  {
    stages: ['course-tests'],
    isDefault: isCourse,
    whyNot: (testbed) => (isCourse(testbed) ? undefined : noCourse),
    load: async () => (await import('../teach/index.ts')).courseTests,
  },
  clusterSuite,
];

export type VerifyRequest = ResolvedRequest<Simulator>;

/** @throws LabError `usage` if `--only` selects nothing */
export function verifyRequest(spec: NodeSpec, request: StageRequest = {}): Promise<VerifyRequest> {
  return resolveRequest(suites, spec, request);
}

export function suiteStages(
  testbed: LocalTestbed<Simulator>,
  out: string,
  request: VerifyRequest,
): Promise<StageGroups> {
  return standardStages(suites, testbed, out, request);
}

/** Puts the replays of an earlier call's failures before `groups`. */
export function withSavedReproducers(
  testbed: LocalTestbed<Simulator>,
  out: string,
  groups: StageGroups,
): Promise<StageGroups> {
  return withSavedFailures(testbed, out, groups, async (files) =>
    (await import('../conformance/index.ts')).savedReplays(testbed, files),
  );
}
