/**
 * A submission is a folder with a manifest (`raft-lab.json`) that specifies how to build and start its node.
 * A student's raft.go for MIT's course needs no manifest.
 */
import * as z from 'zod';

export const submissionLimits = { entriesMax: 50_000, bytesMax: 2 ** 30 };

/** Maximum length of the display name. */
export const nameMax = 100;

const commandLine = z.union([z.string().min(1), z.tuple([z.string().min(1)], z.string())], {
  error: 'must be a string, or a list of a program and its arguments',
});

export const manifestSchema = z
  .strictObject({
    name: z
      .string()
      .min(1)
      .max(nameMax)
      .regex(/^\P{Cc}*$/u, 'must be a single line without control characters'),
    /** The command that starts the node. It runs without a shell, in a copy of the submission's folder. */
    command: commandLine.optional(),
    /** A container image of the node, which the container engine already has or can pull. */
    image: z.string().min(1).optional(),
    /** A Dockerfile in the folder, from which the image is built. */
    dockerfile: z.string().min(1).optional(),
    /**
     * The folder that contains a `raft.go` for MIT's course; `.` means the submission's own folder. The lab
     * turns that code into a runnable node.
     */
    course: z.string().min(1).optional(),
    /** If set, the lab's reference node is graded instead of student code. Used in demonstrations. */
    reference: z.literal(true).optional(),
    /** The name of a mutant of the reference node, to be graded instead of student code. */
    mutant: z.string().min(1).optional(),
    /** A shell command, run once in the copy of the folder before the node is started. */
    build: z.string().min(1).optional(),
    /** The container image for `build`, if submissions are built in containers. */
    buildImage: z.string().min(1).optional(),
    /** Parts of the rubric that are to be graded; all by default. */
    parts: z.array(z.string()).min(1).optional(),
  })
  .superRefine((manifest, context) => {
    const kinds = (['command', 'image', 'dockerfile', 'course', 'reference', 'mutant'] as const).filter(
      (kind) => manifest[kind] !== undefined,
    );
    if (kinds.length === 0)
      context.addIssue({ code: 'custom', message: 'must have one of command, image, dockerfile, course' });
    if (manifest.course !== undefined && manifest.build !== undefined)
      context.addIssue({
        code: 'custom',
        path: ['build'],
        message: "the lab builds a course's Raft itself; remove this field",
      });
    const [first, second] = kinds;
    const hasConflict = second !== undefined && !(first === 'command' && kinds.length === 2);
    if (hasConflict)
      context.addIssue({
        code: 'custom',
        message: `has ${kinds.join(' and ')}; only command may be combined with one of the others, as a fallback for machines without containers`,
      });
  });

export type Manifest = z.infer<typeof manifestSchema>;

const problemSchema = z.strictObject({
  problem: z.string(),
  /** `lab` if the student is not at fault. The submission then loses no points. */
  cause: z.literal('lab').exactOptional(),
});
export type ManifestProblem = z.infer<typeof problemSchema>;

/** A submission as the journal stores it, without the path of its folder. */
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
});
export type SubmissionRecord = z.infer<typeof submissionRecordSchema>;

export interface Submission extends SubmissionRecord {
  readonly directory: string;
}

export function nameOf({ id, manifest }: SubmissionRecord): string {
  return 'problem' in manifest ? id : manifest.name;
}

export function isAttempted({ manifest }: SubmissionRecord, part: string): boolean {
  return 'problem' in manifest || (manifest.parts?.includes(part) ?? true);
}
