/**
 * A submission: a folder with a `raft-lab.json` that says how to build and to start the node in it, or with a
 * Raft for MIT's course, which needs none.
 */
import * as z from 'zod';

/** The limits of a submission. */
export const submissionLimits = { entriesMax: 50_000, bytesMax: 2 ** 30 };

/** Of the name that the pages show. */
export const nameMax = 100;

const commandLine = z.union([z.string().min(1), z.tuple([z.string().min(1)], z.string())], {
  error: 'a command is a line of text, or a list of a program and its arguments',
});

export const manifestSchema = z
  .strictObject({
    name: z
      .string()
      .min(1)
      .max(nameMax)
      .regex(/^\P{Cc}*$/u, 'a name is one line, without control characters'),
    /** Starts the node, without a shell, in a copy of the submission's folder. */
    command: commandLine.optional(),
    /** A container image that the engine has or can pull. */
    image: z.string().min(1).optional(),
    /** A Dockerfile in the folder, from which the image is built. */
    dockerfile: z.string().min(1).optional(),
    /** The folder with a `raft.go` for MIT's course, `.` for this one. The lab makes a node of it. */
    course: z.string().min(1).optional(),
    /** The lab's own node, for a class that demonstrates grading. */
    reference: z.literal(true).optional(),
    /** The lab's own node with one broken rule. */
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
        message: 'the lab builds a Raft for the course itself; leave it out',
      });
    const [first, second] = kinds;
    const beside = second !== undefined && !(first === 'command' && kinds.length === 2);
    if (beside)
      context.addIssue({
        code: 'custom',
        message: `has ${kinds.join(' and ')}; only a command may stand beside another one, for machines without containers`,
      });
  });

export type Manifest = z.infer<typeof manifestSchema>;

const problemSchema = z.strictObject({
  problem: z.string(),
  /** `lab` if the folder cannot be read through no fault of its author. Then no points depend on it. */
  cause: z.literal('lab').exactOptional(),
});
export type ManifestProblem = z.infer<typeof problemSchema>;

/** A submission without its folder. */
export const submissionRecordSchema = z.strictObject({
  /** The folder's printable name, unique in the class. It also names the folder among the outputs. */
  id: z.string(),
  /** A digest of everything in the folder: a changed submission is graded anew. */
  digest: z.string(),
  /** The folder's manifest, or its problems, line by line. */
  manifest: z.union([manifestSchema, problemSchema]),
  /** What was graded and what was not, a sentence each. Absent if there was no choice. */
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
