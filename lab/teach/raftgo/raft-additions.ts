/**
 * Carries over to the lab's Raft what a student has added to their own for the service: methods, exported fields, and
 * fields of `ApplyMsg`. The meaning of each comes from the student's code. One that depends on the design of that Raft
 * still compiles, but ends the run that needs it.
 */
import { fieldStatements } from './apply-msg-fields.ts';
import { fieldsOf, structBody, uses } from './go-members.ts';
import { withoutComments } from './go-source.ts';
import { type LeaderHint, StudentRaft } from './student-raft.ts';

export interface RaftAdditions {
  /** For each of the student's files: its methods, rewritten for the lab's Raft. */
  readonly methods: readonly string[];
  /** The declarations of the fields that `ApplyMsg` has beyond the skeleton's. */
  readonly messageFields: readonly string[];
  /** The statements that complete a `message` with a command, and one with a snapshot. */
  readonly onCommand: readonly string[];
  readonly onSnapshot: readonly string[];
  /** The student's names for the lab's fields that the service reads directly. */
  readonly exported: ReadonlyMap<string, string>;
  /** Set if the service reads who leads. */
  readonly leaderHint: LeaderHint | undefined;
}

export interface StudentPackages {
  /** The files of the Raft's package, and those of `raftapi` if there is one. */
  readonly raft: readonly string[];
  readonly api: readonly string[];
  readonly service: readonly string[];
}

const skeletonFields = /^(?:Command(?:Valid|Index)?|Snapshot(?:Valid|Term|Index)?)$/;

/** @param labCode the lab's Raft, whose own methods remain */
export function raftAdditions(student: StudentPackages, labCode: string): RaftAdditions {
  const raft = new StudentRaft(student.raft);
  const service = withoutComments(student.service.join('\n'));
  const required = structBody(student.api, 'Raft', 'interface');
  const called = [...raft.methods.keys()].filter(
    (name) =>
      /^[A-Z]/.test(name) &&
      !labCode.includes(`*Raft) ${name}(`) &&
      (uses(service, name) || new RegExp(String.raw`\b${name}\(`).test(required)),
  );
  const fields = fieldsOf(structBody([...student.raft, ...student.api], 'ApplyMsg'));
  const added = fields.filter(({ name }) => !skeletonFields.test(name));
  const statements = added
    .filter(({ name }) => uses(service, name))
    .map(({ name }) => fieldStatements(raft, name, fields));
  const onCommand = statements.flatMap((each) => each.onCommand ?? []);
  const methods = raft.carryOver(called, onCommand);
  const exported = new Map(
    raft.fields.flatMap(({ name }) => {
      const isRead = new RegExp(String.raw`\brf\.${name}\b(?!\s*(?:[-+]?=[^=]|\+\+))`).test(service);
      const own = isRead && /^[A-Z]/.test(name) ? raft.labField(name) : undefined;
      return own === undefined ? [] : [[own, name] as const];
    }),
  );
  const readsLeader = exported.has('leaderId') || [...methods, ...onCommand].join().includes('rf.leaderId');
  return {
    methods,
    messageFields: added.map(({ name, type }) => `${name} ${type}`),
    onCommand,
    onSnapshot: statements.flatMap((each) => each.onSnapshot ?? []),
    exported,
    leaderHint: readsLeader ? raft.leaderHint : undefined,
  };
}
