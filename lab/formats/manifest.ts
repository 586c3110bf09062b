/** `raft-lab.json`, which says how to build and start the node in its folder. */
import * as z from 'zod';

/** Maximum length of the display name. */
export const nameMax = 100;

const commandLine = z.union([z.string().min(1), z.tuple([z.string().min(1)], z.string())], {
  error: 'must be a string, or a list of a program and its arguments',
});

export const manifestSchema = z
  .strictObject({
    /** By default the name of the folder, or in grading the student's id. */
    name: z
      .string()
      .min(1)
      .max(nameMax)
      .regex(/^\P{Cc}*$/u, 'must be a single line without control characters')
      .optional(),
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
    /** Lets the node run in virtual time (docs/reference/simulation-protocol.md). */
    simulation: z.strictObject({ command: commandLine, sources: z.array(z.string().min(1)) }).optional(),
    /** Marks a starter, in which `verify` follows the steps of the course. */
    steps: z.boolean().optional(),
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
