/** The kinds of node that other parts add to the core's. A part is loaded only for a node of its kind. */
import type { NodeSpec } from '../cluster/node-spec.ts';
import type { Simulator } from '../sim/index.ts';
import type { NodeKind } from '../stages/testbed/node-kind.ts';

const nodeKinds: readonly NodeKind<Simulator>[] = [
  {
    matches: ({ kind }) => kind === 'reference',
    simulate: async (...args) => (await import('../sim/index.ts')).simulateReference(...args),
  },
  {
    matches: ({ kind }) => kind === 'course',
    build: async (...args) => (await import('../teach/index.ts')).buildCourse(...args),
    simulate: async (...args) => (await import('../teach/index.ts')).simulateCourse(...args),
  },
  {
    matches: (program) => program.kind === 'project' && program.manifest.simulation !== undefined,
    simulate: async (...args) => (await import('../teach/index.ts')).simulateGuest(...args),
  },
];

export function kindOf(program: NodeSpec['program']): NodeKind<Simulator> | undefined {
  return nodeKinds.find(({ matches }) => matches(program));
}
