/** The nodes that the search can test: course code, guests, and the reference node with its mutants and variants. */
import type { NodeSpec, Program } from '../../cluster/node-spec.ts';
import type { BuiltGuest } from '../guest/load-guest.ts';
import type { BuiltCourse } from '../raftgo/build-for-simulator.ts';
import type { SimulatedProgram } from '../raftgo/course-program.ts';

export type Reference = Extract<Program, { kind: 'reference' }>;
export type SearchSubject = BuiltCourse | BuiltGuest | Reference;
/** The part of a subject that a worker thread needs. */
export type SearchProgram = SimulatedProgram | Reference;

export function isReference(node: SearchSubject | SearchProgram): node is Reference {
  return 'kind' in node;
}

export function programOf(subject: SearchSubject): SearchProgram {
  return isReference(subject) ? subject : subject.program;
}

export function specOf(subject: SearchSubject): NodeSpec {
  if (isReference(subject)) return { program: subject, cluster: 'auto', env: {} };
  if ('node' in subject) return subject.node.spec;
  const { course: folder, hint, env = {} } = subject.choice;
  return { program: { kind: 'course', folder, hint }, cluster: 'auto', env };
}
