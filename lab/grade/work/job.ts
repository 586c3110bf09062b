/** The smallest thing that is graded: kept in the journal, and not done again once it is decided. */
import * as z from 'zod';
import { failureSchema } from '../../conformance/api/doctor.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { reproducerInfo } from '../../results/report/run-info.ts';

export type Job =
  /** Copies the submission and builds it. */
  | { readonly kind: 'prepare' }
  /** Lets the doctor examine it. */
  | { readonly kind: 'contract' }
  /** Runs the conformance cases that the rubric names or, in a retry, `only` those that are still open. */
  | { readonly kind: 'rules'; readonly only?: readonly string[] }
  /** Runs a plan of the rubric with one seed. */
  | { readonly kind: 'plan'; readonly part: string; readonly item: string; readonly plan: Plan };

export function jobKey(job: Job): string {
  return job.kind === 'plan' ? `${job.part}/${job.item}/${job.plan.seed}` : job.kind;
}

/** A failure, in words that a student can act on. */
const findingSchema = z.strictObject({
  /** The property or the check. */
  property: z.string(),
  summary: z.string(),
  /** The rule that is probably broken, and the lines that show it. */
  why: z.string().optional(),
  /** Operations with their times, or a node's output. */
  details: z.array(z.string()),
});
export type JobFinding = z.infer<typeof findingSchema>;

/** A `Skip` of `check-outcome.ts`. */
const skipSchema = z.strictObject({
  reason: z.string(),
  remedy: z.string(),
  /** Set if only a machine that can inject disk faults can do better. */
  lacks: z.literal('disk-faults').optional(),
});
export type JobSkip = z.infer<typeof skipSchema>;

/** An `Examined` of `check-outcome.ts`. Journals of earlier versions lack it. */
const examinedSchema = z.record(z.string(), z.number()).readonly().optional();

const checkSchema = z.strictObject({
  check: z.string(),
  section: z.string(),
  says: z.string(),
  outcome: z.enum(['pass', 'fail', 'not-tried']),
  /** Why it was not tried, as the doctor names the causes. */
  cause: z.string().optional(),
  /** Set if it was not tried because the lab cannot test it here. */
  skipped: skipSchema.optional(),
  /** What a check that passed has examined. */
  examined: examinedSchema,
  /** The wrong behaviour of the node, if the check is a question that it failed. */
  seen: z.string().optional(),
  /** The report of it, for people. */
  text: z.string(),
  /** Of a check of the doctor's that failed. */
  failure: failureSchema.optional(),
});
export type CheckResult = z.infer<typeof checkSchema>;

const evidence = {
  /** The reasons for lost points, or for a run that decides nothing. */
  findings: z.array(findingSchema),
  /** Broken properties that belong to another part. */
  remarks: z.array(findingSchema),
  /** The run's folder, relative to the output's. */
  run: z.string().optional(),
  /** The command that shows it again. */
  replay: z.string().optional(),
  /** The fewest steps that show the failure with one node. */
  smallTest: reproducerInfo.strict().optional(),
  /** Why the search for those steps failed. */
  reproducerError: z.string().optional(),
  /** What the deciding properties of a run that passed have examined. */
  examined: examinedSchema,
  /** Properties of such a run that could not be checked, each with the reason and the remedy. */
  unchecked: z.array(z.string()).optional(),
};

export const outcomeSchema = z.discriminatedUnion('verdict', [
  z.strictObject({ verdict: z.literal('pass'), ...evidence }),
  z.strictObject({ verdict: z.literal('fail'), ...evidence }),
  /**
   * `lab`: the lab or its machine is the reason, and no points may depend on it. `node`: the node did too
   * little to be judged.
   */
  z.strictObject({ verdict: z.literal('undecided'), cause: z.enum(['lab', 'node']), ...evidence }),
  /** The run found no violation, but did not test all that the item is about. */
  z.strictObject({ verdict: z.literal('skipped'), skipped: skipSchema, ...evidence }),
  z.strictObject({
    verdict: z.literal('examined'),
    checks: z.array(checkSchema),
    /** The features that all nodes list in their status. */
    features: z.array(z.string()),
  }),
]);
export type JobOutcome = z.infer<typeof outcomeSchema>;

export type JobEvidence = Omit<JobOutcome & { verdict: 'pass' }, 'verdict'>;

export const noEvidence = { findings: [], remarks: [] };

/** A failure without a run: the submission does not build or start. */
export function failedOutcome(property: string, summary: string, details: string[] = []): JobOutcome {
  return { verdict: 'fail', findings: [{ property, summary, details }], remarks: [] };
}

/** The lab or its machine kept a job from being done. */
export function labsFault(property: string, summary: string): JobOutcome {
  return { verdict: 'undecided', cause: 'lab', findings: [{ property, summary, details: [] }], remarks: [] };
}

/** How often one grading tries a job that stays undecided. A failure stands, and is not tried again. */
export const attemptsMax = 3;

export interface JobProgress {
  readonly outcome: JobOutcome;
  /** Whether the outcome counts for the grade. If it decides nothing, `retries.ts` may still try again. */
  readonly settled: boolean;
  readonly attempts: number;
  /** The time of all attempts together. */
  readonly ms: number;
  /** By how much time limits were widened, at most. */
  readonly widening: number;
}

/** The outcomes of a submission's jobs, by key. */
export type SubmissionProgress = ReadonlyMap<string, JobProgress>;

/** The outcome of a job that is settled. */
export function finalOutcome(progress: SubmissionProgress, job: string): JobOutcome | undefined {
  const { settled, outcome } = progress.get(job) ?? {};
  return settled === true ? outcome : undefined;
}
