/**
 * A grade as the grading record stores it: the lab's own points, before the instructor's decisions. Other versions of
 * the lab show it without computing anything, so a change of this form needs a migration.
 */
import * as z from 'zod';

const texts = z.array(z.string()).readonly();

const lineSchema = z.object({
  name: z.string(),
  says: z.string(),
  points: z.number(),
  /** Absent if the line was not graded. */
  earned: z.number().optional(),
});
export type RecordedLine = z.infer<typeof lineSchema>;

/** A column of the gradebook. */
const partSchema = z.object({ name: z.string(), says: z.string(), lines: z.array(lineSchema).readonly() });
export type RecordedPart = z.infer<typeof partSchema>;

export const recordedGradeSchema = z.object({
  id: z.string(),
  digest: z.string(),
  name: z.string(),
  students: z
    .array(z.object({ name: z.string(), id: z.string(), email: z.string() }))
    .readonly()
    .optional(),
  finished: z.boolean(),
  /** What could not be tested. */
  note: z.string(),
  /** What was graded, as sentences. */
  selection: texts,
  parts: z.array(partSchema).readonly(),
  /** The reasons for a review, each with the lines that it concerns, as `part/line`. */
  doubts: z.array(z.object({ reason: z.string(), items: texts })).readonly(),
});
export type RecordedGrade = z.infer<typeof recordedGradeSchema>;
