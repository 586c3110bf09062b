/** An instructor's decisions about grades, as the journal stores them. */
import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';

const decisionSchema = z.strictObject({
  /** The version of the submission that the instructor examined. The decision applies to no other. */
  digest: z.string(),
  /** The comment with which the instructor settled the review. */
  review: z.string().optional(),
  /** The overridden items, by `part/item`. */
  items: z.record(z.string(), z.strictObject({ points: z.number(), comment: z.string() })),
});
export type Decision = z.infer<typeof decisionSchema>;

export const decisionRecordSchema = z.strictObject({
  submission: z.string(),
  recordedMs: z.number(),
  /** Absent once it is withdrawn. The record stays, so that merging an older folder cannot restore it. */
  decision: decisionSchema.optional(),
});
export type DecisionRecord = z.infer<typeof decisionRecordSchema>;

/** What an overrides file says about each submission of a class, by id. Undefined if it does not list it. */
export type Overrides = ReadonlyMap<string, Decision | undefined>;

/** Returns the latest record of each submission, updated by the overrides file if there is one. */
export function currentDecisions(
  records: readonly DecisionRecord[] = [],
  overrides: Overrides = new Map(),
): DecisionRecord[] {
  const inOrder = records.toSorted((a, b) => a.recordedMs - b.recordedMs);
  const latest = new Map(inOrder.map((record) => [record.submission, record]));
  // An earlier record may come from a machine whose clock is ahead.
  const recordedMs = Math.max(Date.now(), (inOrder.at(-1)?.recordedMs ?? 0) + 1);
  for (const [submission, decision] of overrides)
    if (!isDeepStrictEqual(decision, latest.get(submission)?.decision))
      latest.set(submission, { submission, recordedMs, ...(decision && { decision }) });
  return [...latest.values()];
}
