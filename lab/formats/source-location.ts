/** A place in a student's code, as `results.json` stores it. */
import * as z from 'zod';

export const quotedLine = z.object({
  /** The name of the student's file. */
  file: z.string(),
  line: z.int(),
  /** The line and its neighbours. */
  excerpt: z.array(z.object({ line: z.int(), text: z.string() })).readonly(),
});

/** The statement at which a violation shows. The cause may be in code that ran earlier. */
export const sourceLocation = quotedLine.extend({
  function: z.string().optional(),
  /** What the node did there, as a clause: "n1 granted n3 its vote in term 20". */
  action: z.string(),
  /** Set if the statement is the call of a helper, in which this line performed the action. */
  helper: quotedLine.pick({ file: true, line: true }).optional(),
  /** Lines of other functions to check, the likeliest cause first. */
  leads: z
    .array(quotedLine.pick({ file: true, line: true }).extend({ function: z.string().optional() }))
    .readonly()
    .optional(),
});
export type SourceLocation = Readonly<z.infer<typeof sourceLocation>>;

export interface SourceFile {
  readonly path: string;
  /** What reports call the file. By default, the last part of its path. */
  readonly name?: string | undefined;
  readonly text: string;
}
