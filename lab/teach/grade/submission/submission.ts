/**
 * A submission is a folder with a manifest (`raft-lab.json`) that specifies how to build and start its node.
 * A student's raft.go for MIT's course needs no manifest, and neither does a folder with a Dockerfile.
 */
import * as z from 'zod';
import { manifestSchema } from '../../../formats/manifest.ts';
import type { Part } from '../rubric/rubric.ts';

const problemSchema = z.strictObject({
  problem: z.string(),
  /** `lab` if the student is not at fault. The submission then loses no points. */
  cause: z.literal('lab').exactOptional(),
});
export type ManifestProblem = z.infer<typeof problemSchema>;

/** A student as an export names them. A field that the export lacks is empty. */
const studentSchema = z.strictObject({ name: z.string(), id: z.string(), email: z.string() });
export type Student = z.infer<typeof studentSchema>;

/** A submission as the journal stores it. */
export const submissionRecordSchema = z.strictObject({
  /** The folder's printable name, unique in the class. It also names the submission's output folder. */
  id: z.string(),
  /** A digest of the folder's content. A submission whose digest has changed is graded again. */
  digest: z.string(),
  /** The manifest, or the reason why there is no valid one. */
  manifest: z.union([manifestSchema, problemSchema]),
  /**
   * Sentences that state which of the student's files was graded and which were not. Absent if there was no
   * choice.
   */
  selection: z.array(z.string()).readonly().exactOptional(),
  /** Why the student may have meant other files than the graded ones. */
  doubt: z.string().exactOptional(),
  /** Who gets the grade, if the export says so. A group has several students. */
  students: z.array(studentSchema).readonly().exactOptional(),
  /** The submission's folder on the machine that graded it, for replay commands. */
  directory: z.string().optional(),
});
export type SubmissionRecord = z.infer<typeof submissionRecordSchema>;

export interface Submission extends SubmissionRecord {
  readonly directory: string;
}

export function nameOf({ id, manifest, students = [] }: SubmissionRecord): string {
  const names = students.map(({ name }) => name).filter((name) => name !== '');
  if (names.length > 0) return names.join(', ');
  return 'problem' in manifest ? id : (manifest.name ?? id);
}

/** A manifest names the parts of a rubric file, so it says nothing about the steps of the tutorial. */
export function isAttempted({ manifest }: SubmissionRecord, { name, items }: Part): boolean {
  if ('problem' in manifest || items.some(({ checkpoint }) => checkpoint !== undefined)) return true;
  return manifest.parts?.includes(name) ?? true;
}

export function isLabNode({ manifest }: SubmissionRecord): boolean {
  return 'mutant' in manifest || 'reference' in manifest;
}

/** Whether the submission says that it is a starter. The lab's plumbing lets it run in virtual time. */
export function isSimulatedStarter(submission: SubmissionRecord): boolean {
  const { manifest } = submission;
  return 'command' in manifest && manifest.steps === true && !isCourse(submission) && !isLabNode(submission);
}

/** Whether `--clock` changes the tests that grade a student's submission. */
export function dependsOnClock(submission: SubmissionRecord): boolean {
  return isCourse(submission) || isSimulatedStarter(submission);
}

/**
 * Returns whether the submission is a student's raft.go from a university course. Such code saves state only
 * through the lab's Persister, which flushes every write. A power cut would therefore test nothing more than
 * a kill does.
 */
export function isCourse({ manifest }: SubmissionRecord): boolean {
  return 'course' in manifest && manifest.course !== undefined;
}
